#include "app/planning/effort_table.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <cmath>

#include "app/common/json_output.hpp"
#include "app/common/quantities.hpp"
#include "app/planning/learning_advice.hpp"
#include "base/text_table.hpp"
#include "federation/common/training_size.hpp"

namespace hippocrypt::app {
namespace {

using federation::FederationConfig;

std::uint64_t all_steps(const FederationConfig& config) {
  return std::uint64_t{config.run.rounds} * config.run.steps_per_round;
}

double epochs_of(const FederationConfig& config) {
  return federation::TrainingSize::of(config).value_or(federation::TrainingSize{}).epochs;
}

}  // namespace

std::string efforts_text(const RunPlan& plan) {
  if (plan.efforts.empty()) return {};
  TextTable table{{{"training.effort"},
                   {"steps", Align::right},
                   {"batch", Align::right},
                   {"epochs", Align::right},
                   {"noise multiplier", Align::right},
                   {"remaining noise", Align::right},
                   {"time", Align::right}}};
  for (const FederationConfig& config : plan.efforts) {
    const bool is_chosen = config.training.effort == plan.config.training.effort;
    const std::optional<double> seconds = plan.seconds_of(config);
    table.add_row({std::string{to_string(config.training.effort)} + (is_chosen ? " (chosen)" : ""),
                   std::to_string(all_steps(config)), figure_text(config.batch_size(), 0),
                   figure_text(epochs_of(config) * plan.text_per_epoch, 1),
                   figure_text(config.privacy.noise_multiplier, 2),
                   figure_text(run_noise(config), 2), seconds ? duration_text(*seconds) : "-"});
  }
  std::string text =
      table.str() +
      "remaining noise: in the mean of all gradients, in thousandths of the clipping norm\n";
  if (plan.advice) text += plan.advice->text + (plan.advice->noise ? "" : "\n");
  return text + '\n';
}

nlohmann::ordered_json efforts_json(const RunPlan& plan) {
  auto efforts = nlohmann::ordered_json::array();
  for (const FederationConfig& config : plan.efforts) {
    efforts.push_back({{"effort", to_string(config.training.effort)},
                       {"is_chosen", config.training.effort == plan.config.training.effort},
                       {"steps", all_steps(config)},
                       {"batch", config.batch_size()},
                       {"epochs", epochs_of(config)},
                       {"noise_multiplier", config.privacy.noise_multiplier},
                       {"remaining_noise", run_noise(config)},
                       {"run_seconds", or_null(plan.seconds_of(config))}});
  }
  return efforts;
}

std::optional<LearningAdvice> advice_for_notes(const RunPlan& plan) {
  const federation::PrivacyConfig& privacy = plan.config.privacy;
  if (!plan.advice || plan.command == PlannedFor::join) return std::nullopt;
  const double found = std::max(1.0, std::round(plan.units));
  if (found >= static_cast<double>(privacy.patients) / 2) return std::nullopt;
  return learning_advice(plan.config, static_cast<std::uint32_t>(found));
}

nlohmann::ordered_json advice_json(const std::optional<LearningAdvice>& advice) {
  if (!advice) return nullptr;
  return {{"outlook", to_string(advice->outlook)},
          {"text", advice->summary},
          {"noise", advice->noise ? advice->noise->json() : nullptr}};
}

}  // namespace hippocrypt::app
