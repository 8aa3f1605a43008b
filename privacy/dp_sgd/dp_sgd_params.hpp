#pragma once
// The constants of DP-SGD. All come from the configuration: none may be derived from how many
// records a hospital has, which is itself private.

#include <cstddef>
#include <cstdint>
#include <functional>
#include <limits>
#include <string>
#include <vector>

#include "base/sha256.hpp"
#include "hippocrypt/result.hpp"
#include "privacy/accounting/noise_sharing.hpp"
#include "privacy/accounting/step_schedule.hpp"
#include "privacy/dp_sgd/clipping.hpp"
#include "privacy/ledger/ledger_entry.hpp"

namespace hippocrypt::privacy {

/// How the clip norm follows a quantile of the units' norms: C *= exp(-learning_rate * (b -
/// quantile)), b the noisy share of units within C, taken over the expected lot. The counter has
/// noise of its own, so the gradient gets more than the configured multiplier sigma, namely
/// (sigma^-2 - (2 count_noise)^-2)^(-1/2); together they cost what sigma costs.
struct AdaptiveClipParams {
  double quantile = 0.5;       ///< in [0, 1]
  double learning_rate = 0.2;  ///< in (0, 10]
  double count_noise = 10;     ///< sigma_b, in units; above noise_multiplier / 2, at most 1e9
};

struct DpSgdParams {
  double sampling_rate = 0;         ///< q in (0, 1]: probability that a unit enters a lot
  double noise_multiplier = 0;      ///< sigma in [0, 1e9]; 0 (no privacy) needs an infinite budget
  double clip = 0;                  ///< C in (0, 1e30]: norm of one unit's gradient
  double expected_lot = 0;          ///< > 0: divisor of the noisy sum, whatever a lot's size
  double delta = 0;                 ///< in (0, 1); below 1 / (number of units) to mean anything
  double budget = 0;                ///< > 0: largest epsilon; infinity for none
  double overflow_probability = 0;  ///< in [0, 1]: per step, from overflow_probability()
  Clipping clipping = Clipping::flat;
  AdaptiveClipParams adaptive = {};  ///< for Clipping::adaptive, where `clip` is the first C
  StepSchedule noise_schedule = {};  ///< from noise_multiplier; `last` above 0 like it
  StepSchedule clip_schedule = {};   ///< from clip; not with adaptive clipping
  /// Is replace_one where removing a unit lets another take its place, which moves a sum by up to 2
  /// C.
  NeighbouringRelation relation = NeighbouringRelation::add_remove;
  Mechanism mechanism = Mechanism::poisson_sampled_gaussian;  ///< or evaluation_gaussian
  PatientSplit split = PatientSplit::unknown;
  NoiseSharing sharing = {};  ///< With shared noise, noise_multiplier is that of an opened sum.
  int share_log2_sigma = 0;   ///< A share's noise has a scale of 2^this grid units.
  Hash256 roster{};           ///< It identifies the hospitals that share the noise.
  /// It limits the epsilon that holds if all other hospitals collude.
  double collusion_budget = std::numeric_limits<double>::infinity();
  std::vector<std::string> cohorts = {first_cohort};  ///< that are charged; at least one
  /// Nobody has stated `budget`, so the limits that the ledger records hold instead.
  bool is_budget_default = false;
  /// So many first steps count tokens, and the next ones measure second moments. That only names
  /// their rows in the ledger.
  std::uint64_t token_count_steps = 0, second_moment_steps = 0;

  /// Errors: out_of_range (names the field, its value and what is allowed), invalid_config (no
  /// noise under a finite budget, a counter with less noise than the whole may have).
  Status check() const;
  /// Of a step of the training, from 0: what the noise is made with, and what is charged.
  double multiplier_at(std::uint64_t step) const {
    return noise_schedule.at(noise_multiplier, step);
  }
  Mechanism mechanism_at(std::uint64_t step) const {
    if (step < token_count_steps) return Mechanism::token_count_gaussian;
    if (step < token_count_steps + second_moment_steps) return Mechanism::second_moment_gaussian;
    return mechanism;
  }
  double clip_at(std::uint64_t step) const { return clip_schedule.at(clip, step); }
  /// The smallest multiplier of `count` steps: one row that pays for them all.
  double smallest_multiplier(std::uint64_t first_step, std::uint64_t count) const;
  /// The rule of a step with this multiplier (noise_multiplier or a schedule's) and clip norm.
  ClipRule rule(double multiplier, double clip_norm) const;

 private:
  Status check_schedules() const;
};

/// Told of every charge: how many rows the ledger holds now, and the last one's hash. Errors: those
/// of whoever keeps that.
using ChargeHook = std::function<Status(std::uint64_t rows, const Hash256& hash)>;

/// What is trained on, and stamped into every row. All rows of the run's cohorts count, whatever
/// they were charged for.
struct DatasetId {
  Hash256 fingerprint{};
  PrivacyUnit unit = PrivacyUnit::patient;
  std::size_t units = 0;  ///< how many; private, never stored or sent
  ChargeHook on_charge = {};
};

}  // namespace hippocrypt::privacy
