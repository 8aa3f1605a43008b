#pragma once
// The rounds that each hospital has paid for, and those of them that have counted.

#include <map>
#include <optional>
#include <set>
#include <span>
#include <string>
#include <vector>

#include "federation/common/run_record.hpp"
#include "federation/report/metrics_reader.hpp"

namespace hippocrypt::app {

/// Holds the rounds of one run that each hospital's ledger has charged.
using LedgerRounds = std::map<std::string, std::set<std::uint64_t>>;

struct PaidRounds {
  std::string hospital;
  std::optional<std::size_t> paid;  ///< is nothing without noise, or if the ledger is elsewhere
  std::size_t counted = 0, late = 0;
};

/// Returns one for each hospital of the record. `ledgers` has those that are here.
std::vector<PaidRounds> paid_rounds(const federation::RunRecord& record,
                                    const LedgerRounds& ledgers,
                                    const federation::metrics::Metrics& metrics);

/// Returns the names as a list in words, or only their number if they are many.
std::string hospital_list(std::span<const std::string> names);

/// Returns a summary's entry, such as "rounds:  west paid for 2, of which 0 counted". It is empty
/// without rounds, and for one hospital without noise.
std::string rounds_entry(const federation::RunRecord& record,
                         std::span<const PaidRounds> hospitals);

}  // namespace hippocrypt::app
