#pragma once
// Says for whom an aggregator waits, so that nobody has to guess why nothing happens.

#include <chrono>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "actors/gateways/sparse_log.hpp"
#include "federation/common/run_record.hpp"

namespace hippocrypt::actors {

class RollCall {
 public:
  using Time = std::chrono::system_clock::time_point;

  /// Before the first round everybody is awaited until `first_round`; nothing: it is over.
  RollCall(std::vector<std::string> hospitals, std::optional<Time> first_round)
      : hospitals_{std::move(hospitals)}, first_round_{first_round} {}

  /// A sentence when it is due: soon after somebody is missing, then less and less often.
  std::optional<std::string> look(const std::set<std::string>& present, Time now);

 private:
  const std::vector<std::string> hospitals_;
  std::optional<Time> first_round_;
  std::vector<std::string> missing_;
  Time since_;
  Reminder<std::chrono::system_clock> reminder_;
};

/// Both return a clause with the way out of a run that has a completed round, and else nothing.
std::string advice_for_coordinator(const federation::RunRecord& record);
std::string advice_for_hospital(const federation::RunRecord& record);

}  // namespace hippocrypt::actors
