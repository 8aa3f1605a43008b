#pragma once
// Keeps a run within planned_bound(), however often it is killed: each step may be charged once,
// and spare_steps charges may repeat a step. The ledger cannot count this, because two runs on one
// account may have the same name.

#include <cstdint>
#include <filesystem>
#include <optional>

#include "federation/common/spare_steps.hpp"
#include "hippocrypt/result.hpp"

namespace hippocrypt::federation {

class StepAllowance {
 public:
  /// Reads the allowance in a hospital's folder of a run. A run that an earlier release began has
  /// none. Errors: io, malformed, unsupported.
  static Result<std::optional<StepAllowance>> load(const std::filesystem::path& folder);
  /// Like load(), but gives a run that has not begun a new one.
  static Result<std::optional<StepAllowance>> open(const std::filesystem::path& folder,
                                                   bool is_begun);

  /// Returns the first step of the run, from 0, after all that were charged.
  std::uint64_t next_step() const { return next_step_; }
  std::uint64_t repeats_left() const { return repeats_left_; }
  /// Returns how many steps from `step` on must be left out, so that the others can be charged.
  std::uint64_t forfeited_from(std::uint64_t step) const {
    return step + repeats_left_ < next_step_ ? next_step_ - repeats_left_ - step : 0;
  }
  /// Records durably that a step, which is not forfeited, is about to be charged. Errors: io.
  Status take(std::uint64_t step);

 private:
  Status save() const;

  std::filesystem::path file_;
  std::uint64_t next_step_ = 0;
  std::uint64_t repeats_left_ = spare_steps;
};

}  // namespace hippocrypt::federation
