#include "federation/adapter/planned_bound.hpp"

#include <algorithm>
#include <map>

#include "federation/common/spare_steps.hpp"
#include "privacy/accounting/overflow.hpp"
#include "privacy/accounting/step_schedule.hpp"

namespace hippocrypt::federation {
namespace {

/// A schedule is bounded by so many stretches, each with its least noise.
constexpr std::uint64_t bounded_stretches = 8;

std::map<double, std::uint64_t> steps_by_noise(const PrivacyConfig& given, std::uint64_t steps) {
  const privacy::StepSchedule schedule{given.noise_schedule, given.final_noise_multiplier, steps,
                                       given.schedule_stages};
  const std::uint64_t length = (steps + bounded_stretches - 1) / bounded_stretches;
  std::map<double, std::uint64_t> counts;
  for (std::uint64_t first = 0; first < steps; first += length) {
    const std::uint64_t end = std::min(first + length, steps);
    counts[std::min(schedule.at(given.noise_multiplier, first),
                    schedule.at(given.noise_multiplier, end - 1))] += end - first;
  }
  counts.begin()->second += spare_steps;
  return counts;
}

}  // namespace

double planned_overflow_delta(const FederationConfig& config) {
  const std::uint64_t steps = std::uint64_t{config.training_rounds()} * config.run.steps_per_round;
  if (steps == 0) return 0;
  return privacy::overflow_delta(privacy::charged_overflow(config.privacy.delta, steps),
                                 steps + spare_steps);
}

privacy::RunBound planned_bound(const FederationConfig& config) {
  const PrivacyConfig& given = config.privacy;
  privacy::RunBound bound{.sampling_rate = given.sampling_rate,
                          .delta = given.delta,
                          .evaluation_noise = config.evaluation.noise_multiplier,
                          .evaluations = config.evaluation.count(config.training_rounds())};
  const std::uint64_t steps = std::uint64_t{config.training_rounds()} * config.run.steps_per_round;
  if (steps == 0) return bound;
  const auto counts = steps_by_noise(given, steps);
  bound.training.assign(counts.begin(), counts.end());
  if (given.sampling_rate < 1) bound.overflow_delta = planned_overflow_delta(config);
  bound.sharing = config.noise_sharing();
  // With shared noise, a hospital above the cap is refused.
  bound.has_cap = given.patients > 0 && !config.shares_noise();
  const bool is_derived =
      std::ranges::count(config.derived, "privacy.noise_multiplier", &DerivedSetting::key) > 0;
  if (bound.has_cap && is_derived && is_private(given)) bound.capped_epsilon = given.epsilon;
  return bound;
}

}  // namespace hippocrypt::federation
