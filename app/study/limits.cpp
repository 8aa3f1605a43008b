#include "app/study/limits.hpp"

#include <fmt/format.h>

#include <cmath>

#include "federation/adapter/adapter_output.hpp"

namespace hippocrypt::app {
namespace {

/// A statement gives four decimals.
constexpr double stated_precision = 1e-4;

/// Returns the setting that decides the run's epsilon.
const char* costliest_setting(const federation::FederationConfig& config) {
  const federation::EvaluationConfig& evaluation = config.evaluation;
  const bool exceeds_training =
      config.privacy.epsilon > 0 && evaluation.epsilon > config.privacy.epsilon;
  return evaluation.only || exceeds_training ? evaluation.epsilon_key() : "privacy.epsilon";
}

/// `key` names the limit in [privacy] and in a hospital's section, which wins if it `is_own`.
Error exceeded_limit(const federation::FederationConfig& config, const std::string& hospital,
                     bool is_own, const char* key, const std::string& cost, double limit) {
  return {Errc::invalid_config,
          fmt::format("the run has {}, which exceeds the limit of {:g} in {}.{}; lower {}, or "
                      "raise that limit",
                      cost, limit, is_own ? "hospital." + hospital : "privacy", key,
                      costliest_setting(config))};
}

std::string epsilon_words(double epsilon) {
  return fmt::format("epsilon {:g}", std::round(epsilon / stated_precision) * stated_precision);
}

}  // namespace

Status check_run_fits_limits(const federation::FederationConfig& config, bool is_first_run) {
  const privacy::Statement run = planned_statement(config);
  if (!run.epsilon) return {};  // Loading the settings refuses a limit on a run without noise.
  for (const federation::HospitalConfig& hospital : config.hospitals) {
    const double budget = config.budget_of(hospital);
    const bool is_known = is_first_run || !config.has_default_budget(hospital);
    if (is_known && *run.epsilon > budget + stated_precision) {
      return exceeded_limit(config, hospital.name, hospital.budget > 0, "budget",
                            epsilon_words(*run.epsilon), budget);
    }
    const double limit = config.collusion_budget_of(hospital);
    if (run.collusion && run.collusion->epsilon > limit + stated_precision) {
      return exceeded_limit(
          config, hospital.name, hospital.collusion_budget > 0, "collusion_budget",
          epsilon_words(run.collusion->epsilon) + " if all other hospitals collude", limit);
    }
  }
  return {};
}

}  // namespace hippocrypt::app
