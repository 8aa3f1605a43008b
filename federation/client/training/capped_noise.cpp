#include "federation/client/training/capped_noise.hpp"

#include <algorithm>
#include <cmath>
#include <map>
#include <mutex>
#include <tuple>

#include "federation/common/spare_steps.hpp"
#include "privacy/accounting/calibration.hpp"

namespace hippocrypt::federation {
namespace {

/// Returns 0 if no noise is enough. The search is slow and all hospitals of a simulation ask the
/// same, so answers are kept.
double noise_for_replacement(const privacy::NoiseTarget& target) {
  static std::mutex mutex;
  static std::map<std::tuple<double, double, double, std::uint64_t>, double> known;
  const std::lock_guard lock{mutex};
  const auto [entry, is_new] =
      known.try_emplace({target.epsilon, target.delta, target.sampling_rate, target.steps}, 0.0);
  if (is_new) {
    const auto sigma = privacy::noise_multiplier_for(target, privacy::Accountant::smaller);
    if (sigma) entry->second = std::ceil(*sigma * 1e4) / 1e4;
  }
  return entry->second;
}

}  // namespace

double capped_noise_multiplier(const FederationConfig& config, double budget) {
  const PrivacyConfig& given = config.privacy;
  const bool is_derived = std::ranges::any_of(config.derived, [](const DerivedSetting& setting) {
    return setting.key == "privacy.noise_multiplier";
  });
  if (!is_derived || std::isinf(budget)) return given.noise_multiplier;
  const std::uint64_t steps = std::uint64_t{config.run.rounds} * config.run.steps_per_round;
  const privacy::NoiseTarget target{std::max(given.epsilon, budget), given.delta,
                                    given.sampling_rate, steps + spare_steps, true};
  return std::max(given.noise_multiplier, noise_for_replacement(target));
}

}  // namespace hippocrypt::federation
