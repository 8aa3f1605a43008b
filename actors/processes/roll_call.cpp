#include "actors/processes/roll_call.hpp"

#include <fmt/chrono.h>
#include <fmt/format.h>

#include <algorithm>
#include <span>

namespace hippocrypt::actors {
namespace {

constexpr std::size_t most_named = 10;

std::string clock_text(RollCall::Time time) {
  return fmt::format("{:%H:%M:%S} UTC", fmt::gmtime(std::chrono::system_clock::to_time_t(time)));
}

std::string list_of(const std::vector<std::string>& names) {
  const auto named = std::span{names}.first(std::min(names.size(), most_named));
  std::string list = fmt::format("{}", fmt::join(named, ", "));
  if (names.size() > most_named) list += fmt::format(" and {} more", names.size() - most_named);
  return list;
}

}  // namespace

std::optional<std::string> RollCall::look(const std::set<std::string>& present, Time now) {
  std::vector<std::string> missing;
  for (const std::string& name : hospitals_) {
    if (!present.contains(name)) missing.push_back(name);
  }
  if (missing != missing_) {
    if (missing_.empty()) since_ = now;
    missing_ = std::move(missing);
    reminder_.begin(now);
  }
  if (missing_.empty() || now >= first_round_) first_round_.reset();
  if (missing_.empty() || !reminder_.is_due(now)) return std::nullopt;
  const std::string text =
      fmt::format("waiting for {}, not connected since {}", list_of(missing_), clock_text(since_));
  if (!first_round_) return text;
  return text + fmt::format("; round 1 begins without them at {}, if enough others are there",
                            clock_text(*first_round_));
}

std::string advice_for_coordinator(const federation::RunRecord& record) {
  if (record.rounds == 0) return {};
  return fmt::format(
      "; to end the run after its last completed round, restart the aggregator with --finish {}",
      record.run);
}

std::string advice_for_hospital(const federation::RunRecord& record) {
  if (record.rounds == 0) return {};
  return fmt::format(
      "; the coordinator can end the run after its last completed round, and so can this hospital "
      "alone, once `join` has stopped: hippocrypt finish {}",
      record.run);
}

}  // namespace hippocrypt::actors
