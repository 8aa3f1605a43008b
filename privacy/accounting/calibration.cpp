#include "privacy/accounting/calibration.hpp"

#include <algorithm>
#include <cmath>
#include <functional>
#include <map>
#include <mutex>
#include <tuple>

#include <fmt/core.h>

#include "base/local_cache.hpp"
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

/// Returns a power of two just below the noise that the central limit theorem predicts, and at
/// least 1. Figures for far too little noise are the slowest to compute, so the search skips them.
double first_noise_to_try(const NoiseTarget& target) {
  const double rate = target.sampling_rate * (target.replaces ? 2.0 : 1.0);
  // A Gaussian of sensitivity mu has an epsilon below mu^2 / 2 + mu * root, by about 30 %.
  const double root = std::sqrt(-2.0 * std::log(target.delta));
  const double mu = std::sqrt(root * root + 2.0 * target.epsilon) - root;
  const double predicted = rate * std::sqrt(static_cast<double>(target.steps)) / mu;
  return std::exp2(std::floor(std::log2(std::clamp(0.7 * predicted, 1.0, 1024.0))));
}

double to_four_decimals(double noise) { return std::ceil(noise * 1e4) / 1e4; }

/// The least noise with which `epsilon_of` keeps to the target. With `is_rounded`, the search ends
/// once to_four_decimals() of its result is certain. Errors: out_of_range (no noise is enough).
Result<double> least_noise(const NoiseTarget& target, bool is_rounded,
                           const std::function<double(double)>& epsilon_of) {
  double enough = first_noise_to_try(target);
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
    if (is_rounded && to_four_decimals(too_little) == to_four_decimals(enough)) break;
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

Result<double> search_noise(const NoiseTarget& target, Accountant accountant,
                            std::span<const SampledGaussian> spent, bool is_rounded) {
  HIPPOCRYPT_TRY_VOID(check_target(target));
  RdpAccountant rdp;
  RunningLoss pld;
  for (const SampledGaussian& event : spent) {
    rdp.add(event);
    pld.add(event);
  }
  const auto epsilon_of = [&](double noise) -> double {
    const SampledGaussian event{target.sampling_rate, noise, target.steps, target.replaces};
    if (accountant != Accountant::rdp) {
      const Result<double> tight = pld.epsilon_with(event, 1, target.delta);
      if (tight.has_value()) return *tight;
    }
    // A copy, which forgets the curve of this noise again.
    return RdpAccountant{rdp}.epsilon_with(event, 1, target.delta).epsilon;
  };
  return least_noise(target, is_rounded, epsilon_of);
}

/// Returns whether `noise` has four decimals and keeps to the target, while the next lower such
/// value does not. That takes two figures, where a search takes about ten.
bool is_least_rounded_noise(const NoiseTarget& target, double noise) {
  const double units = std::round(noise * 1e4);
  if (!(noise > smallest_noise && noise <= largest_noise) || units / 1e4 != noise) return false;
  RunningLoss account;
  const auto epsilon_of = [&](double sigma) {
    return account.epsilon_with({target.sampling_rate, sigma, target.steps, target.replaces}, 1,
                                target.delta);
  };
  const Result<double> with = epsilon_of(noise), with_less = epsilon_of((units - 1) / 1e4);
  return with && with_less && *with <= target.epsilon && *with_less > target.epsilon;
}

/// The cache only offers a guess, which is checked, so whoever changes it cannot lower the noise.
Result<double> cached_or_searched_noise(const NoiseTarget& target) {
  const CachedValue cached{"noise",
                           fmt::format("{} {} {} {} {}", target.epsilon, target.delta,
                                       target.sampling_rate, target.steps, target.replaces),
                           std::chrono::days{30}};
  const std::optional<double> guess = cached.load<double>();
  if (guess && is_least_rounded_noise(target, *guess)) return *guess;
  HIPPOCRYPT_TRY(const double noise, search_noise(target, Accountant::smaller, {}, true));
  // Without sampling, epsilon has a closed form, and the search is faster than a file.
  if (target.sampling_rate < 1.0) cached.store(to_four_decimals(noise));
  return to_four_decimals(noise);
}

}  // namespace

Result<double> noise_multiplier_for(const NoiseTarget& target, Accountant accountant,
                                    std::span<const SampledGaussian> spent) {
  return search_noise(target, accountant, spent, false);
}

Result<double> rounded_noise_multiplier(const NoiseTarget& target) {
  HIPPOCRYPT_TRY_VOID(check_target(target));
  // A command loads its settings several times, and all hospitals of a simulation ask the same.
  constexpr std::size_t most_answers = 4096;
  static std::mutex mutex;
  static std::map<std::tuple<double, double, double, std::uint64_t, bool>, double> known;
  const std::tuple key{target.epsilon, target.delta, target.sampling_rate, target.steps,
                       target.replaces};
  const std::lock_guard lock{mutex};
  if (const auto found = known.find(key); found != known.end()) return found->second;
  HIPPOCRYPT_TRY(const double noise, cached_or_searched_noise(target));
  if (known.size() == most_answers) known.clear();
  return known[key] = noise;
}

std::uint64_t steps_for(const SampledGaussian& step, double epsilon, double delta,
                        std::span<const SampledGaussian> spent) {
  BudgetAccountant account;
  for (const SampledGaussian& event : spent) account.add(event);
  return account.rounds_that_fit({step.sampling_rate, step.noise_multiplier, 1, step.replaces},
                                 delta, epsilon);
}

}  // namespace hippocrypt::privacy
