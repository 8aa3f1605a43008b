#pragma once
// The rows that record withdrawals. Such a row is about one patient. Its field `dataset` holds the
// keyed hashes of that patient's IDs, which nobody can read or test without the ledger home's key.

#include <cstdint>
#include <span>
#include <string>
#include <vector>

#include "privacy/ledger/ledger_entry.hpp"

namespace hippocrypt::privacy {

struct WithdrawalStamp {
  std::string hospital;
  std::int64_t unix_time_s = 0;
  std::string software_version;
};

struct WithdrawalHistory {
  std::vector<std::int64_t> times = {};  ///< the oldest first
  std::size_t undated = 0;               ///< counts those that only release 0.4.0 has recorded
};

/// Returns the entries that follow `rows` for a patient with these keyed IDs. That is one entry,
/// unless the patient has more than four IDs.
std::vector<LedgerEntry> withdrawal_entries(std::span<const LedgerRow> rows,
                                            const WithdrawalStamp& stamp,
                                            std::span<const std::uint64_t> ids);

/// Returns the keyed IDs of all withdrawals, in ascending order.
std::vector<std::uint64_t> withdrawn_ids(std::span<const LedgerRow> rows);

/// Returns the time of each withdrawal, the oldest first.
std::vector<std::int64_t> withdrawal_times(std::span<const LedgerRow> rows);

}  // namespace hippocrypt::privacy
