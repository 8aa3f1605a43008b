#include "privacy/accounting/calibration.hpp"

#include <algorithm>
#include <cmath>
#include <functional>

#include <fmt/core.h>

#include "privacy/accounting/budget_accountant.hpp"
#include "privacy/accounting/infinity.hpp"

namespace hippocrypt::privacy {
namespace {

constexpr double largest_noise = 1e9;
constexpr double smallest_noise = 1e-3;
constexpr double tolerance = 1e-7;

/// Errors: out_of_range, naming the field, its value and what is allowed.
Status check_target(const NoiseTarget& target) {
  const auto bad = [](const char* field, double value, const char* allowed) {
    return Error{Errc::out_of_range,
                 fmt::format("the noise target's {} is {}; it must be {}", field, value, allowed)};
  };
  if (!(target.epsilon > 0.0) || std::isinf(target.epsilon)) {
    return bad("epsilon", target.epsilon, "a finite value above 0");
  }
  if (!(target.delta > 0.0 && target.delta < 1.0)) {
    return bad("delta", target.delta, "a value inside (0, 1)");
  }
  if (!(target.sampling_rate > 0.0 && target.sampling_rate <= 1.0)) {
    return bad("sampling rate", target.sampling_rate, "a value in (0, 1]");
  }
  if (target.steps == 0) return bad("number of steps", 0.0, "1 or more");
  return {};
}

Error unreachable(const NoiseTarget& target) {
  return {Errc::out_of_range,
          fmt::format("no noise up to {:g} times the clip keeps epsilon to {:g} at delta {:g}; "
                      "raise epsilon or delta",
                      largest_noise, target.epsilon, target.delta)};
}

/// The least noise with which `epsilon_of` keeps to the target. Errors: out_of_range (none does).
Result<double> least_noise(const NoiseTarget& target,
                           const std::function<double(double)>& epsilon_of) {
  double enough = 1.0;
  double at_enough = epsilon_of(enough);
  double too_little = 0.0;
  double at_too_little = infinity;
  while (at_enough > target.epsilon) {
    too_little = enough;
    at_too_little = at_enough;
    enough *= 2.0;
    if (enough > largest_noise) return unreachable(target);
    at_enough = epsilon_of(enough);
  }
  while (too_little == 0.0) {
    const double half = 0.5 * enough;
    if (half < smallest_noise) return enough;
    const double epsilon = epsilon_of(half);
    (epsilon <= target.epsilon ? enough : too_little) = half;
    (epsilon <= target.epsilon ? at_enough : at_too_little) = epsilon;
  }
  // log epsilon is nearly a straight line over log sigma.
  for (int tries = 0; enough - too_little > tolerance * enough; ++tries) {
    const double low = std::log(too_little);
    const double high = std::log(enough);
    const double rise = std::log(at_too_little / target.epsilon);
    const double fall = std::log(target.epsilon / at_enough);
    double part = 0.5;
    if (tries % 3 != 2 && std::isfinite(rise / (rise + fall))) part = rise / (rise + fall);
    // Aim a little at the side that closes the bracket.
    const double nudge = 0.3 * tolerance / (high - low);
    part = std::clamp(part + (tries % 2 == 0 ? nudge : -nudge), 1e-3 * nudge, 1.0 - 1e-3 * nudge);
    const double middle = std::exp(low + part * (high - low));
    if (!(middle > too_little && middle < enough)) break;
    const double epsilon = epsilon_of(middle);
    (epsilon <= target.epsilon ? enough : too_little) = middle;
    (epsilon <= target.epsilon ? at_enough : at_too_little) = epsilon;
  }
  return enough;
}

}  // namespace

Result<double> noise_multiplier_for(const NoiseTarget& target, Accountant accountant,
                                    std::span<const SampledGaussian> spent) {
  HIPPOCRYPT_TRY_VOID(check_target(target));
  if (accountant == Accountant::pld) {
    HIPPOCRYPT_TRY_VOID(pld_epsilon({}, target.delta));
  }
  RdpAccountant rdp;
  PldAccountant pld;
  for (const SampledGaussian& event : spent) {
    rdp.add(event);
    pld.add(event);
  }
  const auto epsilon_of = [&](double noise) -> double {
    const SampledGaussian event{target.sampling_rate, noise, target.steps, target.replaces};
    if (accountant != Accountant::rdp) {
      const Result<double> tight = pld.epsilon_with(event, 1, target.delta);
      if (tight.has_value()) return *tight;
      if (accountant == Accountant::pld) return infinity;
    }
    // A copy, which forgets the curve of this noise again.
    return RdpAccountant{rdp}.epsilon_with(event, 1, target.delta).epsilon;
  };
  return least_noise(target, epsilon_of);
}

std::uint64_t steps_for(const SampledGaussian& step, double epsilon, double delta,
                        std::span<const SampledGaussian> spent) {
  BudgetAccountant account;
  for (const SampledGaussian& event : spent) account.add(event);
  return account.rounds_that_fit({step.sampling_rate, step.noise_multiplier, 1, step.replaces},
                                 delta, epsilon);
}

}  // namespace hippocrypt::privacy
