#pragma once
// How much noise, or how many steps: the accountants the other way round.

#include <span>

#include "hippocrypt/result.hpp"
#include "privacy/accounting/rdp_accountant.hpp"

namespace hippocrypt::privacy {

/// What noise is asked for.
struct NoiseTarget {
  double epsilon;
  double delta;
  double sampling_rate;
  std::uint64_t steps;
  bool replaces = false;
};

/// Whose epsilon is held against the target.
enum class Accountant {
  rdp,
  smaller,  ///< the PLD's where it can be computed, else the Renyi figure
};

/// The smallest noise multiplier, up to a relative 1e-7 and rounded towards more noise, with which
/// the target's steps after everything in `spent` keep to its epsilon. Errors: out_of_range (a
/// field of the target, or no noise is enough: `spent` alone is too much, or delta too small).
Result<double> noise_multiplier_for(const NoiseTarget& target, Accountant accountant,
                                    std::span<const SampledGaussian> spent = {});

/// Returns noise_multiplier_for(target, Accountant::smaller) rounded up to four decimals, because
/// machines differ in the last digits and all parties need the same value. Later processes find it
/// in the user's cache, and only check it. Errors: those of noise_multiplier_for.
Result<double> rounded_noise_multiplier(const NoiseTarget& target);

/// How many steps of (q, sigma) after everything in `spent` keep to `epsilon`; at most
/// max_counted_rounds. Where the PLD cannot be computed the RDP figure counts. Needs delta in
/// (0, 1).
std::uint64_t steps_for(const SampledGaussian& step, double epsilon, double delta,
                        std::span<const SampledGaussian> spent = {});

}  // namespace hippocrypt::privacy
