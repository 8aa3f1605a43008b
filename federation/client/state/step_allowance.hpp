#pragma once
// Keeps a run within planned_bound(), however often it is killed: each step may be charged once,
// and spare_steps charges may repeat a step. The ledger cannot count this, because two runs on one
// account may have the same name. It also knows the rounds that were paid for and have not counted.

#include <cstdint>
#include <filesystem>
#include <optional>
#include <set>

#include "federation/common/spare_steps.hpp"
#include "hippocrypt/result.hpp"

namespace hippocrypt::federation {

class StepAllowance {
 public:
  /// Reads the allowance in a hospital's folder of a run, if it has one. Errors: io, malformed,
  /// unsupported.
  static Result<std::optional<StepAllowance>> load(const std::filesystem::path& folder);
  /// Like load(), but gives a run that has not begun a new one. Errors: also not_found.
  static Result<StepAllowance> open(const std::filesystem::path& folder, bool is_begun);

  /// Returns the first step of the run, from 0, after all that were charged.
  std::uint64_t next_step() const { return next_step_; }
  std::uint64_t repeats_left() const { return repeats_left_; }
  /// Returns how many steps from `step` on must be left out, so that the others can be charged.
  std::uint64_t forfeited_from(std::uint64_t step) const {
    return step + repeats_left_ < next_step_ ? next_step_ - repeats_left_ - step : 0;
  }
  /// Records durably that a step, which is not forfeited, is about to be charged. `round` is 0
  /// without an aggregator. Errors: io.
  Status take(std::uint64_t step, std::uint32_t round = 0);

  /// Returns whether paying for the round keeps those that have not counted within `limit`.
  bool may_pay_for(std::uint32_t round, std::uint32_t limit) const {
    return uncounted_.contains(round) || uncounted_.size() < limit;
  }
  /// Records that the hospital's update is in the round's sum. Errors: io.
  Status count(std::uint32_t round);

 private:
  Status save() const;

  std::filesystem::path file_;
  std::uint64_t next_step_ = 0;
  std::uint64_t repeats_left_ = spare_steps;
  std::set<std::uint32_t> uncounted_;
};

}  // namespace hippocrypt::federation
