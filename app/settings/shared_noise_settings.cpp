// What privacy.noise = "shared" derives, and what it cannot be combined with.

#include <fmt/format.h>

#include <algorithm>

#include "app/settings/open_settings.hpp"
#include "app/settings/sections.hpp"
#include "federation/secagg/common/params.hpp"

namespace hippocrypt::app {
namespace {

struct SharedNoiseRule {
  const char* key;
  bool is_met;
  const char* cause;
  const char* remedy;
};

std::vector<SharedNoiseRule> shared_noise_rules(const federation::FederationConfig& config) {
  const federation::PrivacyConfig& privacy = config.privacy;
  const auto& hospitals = config.hospitals;
  constexpr auto constant = federation::StepScheduleKind::constant;
  static_assert(federation::secagg::max_hospitals == 255);
  return {
      {"privacy.noise",
       hospitals.size() >= 3 && hospitals.size() <= federation::secagg::max_hospitals,
       "is for 3 to 255 hospitals", "change their number"},
      {"privacy.noise_multiplier", privacy.noise_multiplier >= 0.01,
       "needs a noise_multiplier of at least 0.01", "set privacy.epsilon instead"},
      {"secagg.enabled", config.secagg.enabled, "protects only a masked sum",
       "set secagg.enabled = true"},
      {"secagg.colluders", config.secagg.colluders >= 1,
       "must withstand at least one hospital, because each can subtract its own share from the sum",
       "set secagg.colluders to 1 or more"},
      {"secagg.value_bits", config.secagg.value_bits >= 24, "needs at least 24 bits",
       "leave out secagg.value_bits"},
      {"run.steps_per_round", config.run.steps_per_round == 1,
       "must be summed before the next step", "set run.steps_per_round = 1"},
      {"privacy.clipping", privacy.clipping != federation::Clipping::adaptive,
       "needs the same clipping norm at all hospitals",
       "set privacy.clipping to flat or per_layer"},
      {"privacy.noise_schedule", privacy.noise_schedule == constant,
       "has one scale for the whole run", "leave out privacy.noise_schedule"},
      {"privacy.clip_schedule", privacy.clip_schedule == constant,
       "has one scale for the whole run", "leave out privacy.clip_schedule"},
      {"aggregation.strategy", config.aggregation.strategy == federation::StrategyKind::fedavg,
       "has the aggregator run the optimizer of [training] on summed gradients",
       "leave out aggregation.strategy"},
      {"privacy.noise",
       std::ranges::all_of(hospitals, [](const auto& one) { return one.weight == 1; }),
       "counts every patient equally", "leave out the hospitals' weights"},
  };
}

class SharedNoiseSettings : OpenSettings {
 public:
  using OpenSettings::OpenSettings;

  void derive() {
    const auto hospitals = static_cast<std::uint32_t>(config_.hospitals.size());
    set("secagg.colluders", config_.secagg.colluders, std::max(1U, hospitals / 10),
        "a tenth of the hospitals, and at least one, may side with the aggregator");
    set("secagg.min_contributors", config_.secagg.min_contributors, hospitals - hospitals / 10,
        "a tenth of the hospitals may be missing from a sum");
    // In a small study, further masks cost little, and withstand more colluders than are promised.
    const std::uint32_t neighbours =
        std::max(32U, federation::secagg::fewest_neighbours(
                          hospitals, config_.secagg.min_contributors, config_.secagg.colluders));
    if (config_.training.recipe > 0 && neighbours + 1 < hospitals) {
      set("secagg.neighbours", config_.secagg.neighbours, neighbours,
          "their masks connect all honest hospitals of a sum");
    }
    if (config_.run.steps_per_round == 1) return;
    set("run.steps_per_round", config_.run.steps_per_round, 1U,
        "the shares of the noise are summed after every step");
  }

  Status check() const {
    for (const SharedNoiseRule& row : shared_noise_rules(config_)) {
      if (row.is_met) continue;
      return document_.problem_at_first(
          {row.key, "privacy.noise"},
          fmt::format("shared noise {}; {}, or set privacy.noise = \"own\"", row.cause,
                      row.remedy));
    }
    return {};
  }
};

}  // namespace

Status derive_shared_noise(const Document& document, federation::FederationConfig& config) {
  if (!config.shares_noise()) return {};
  SharedNoiseSettings settings{document, config};
  settings.derive();
  return settings.check();
}

std::string shared_noise_obstacle(const federation::FederationConfig& config) {
  for (const SharedNoiseRule& row : shared_noise_rules(config)) {
    if (!row.is_met) return std::string{"shared noise "} + row.cause;
  }
  return {};
}

}  // namespace hippocrypt::app
