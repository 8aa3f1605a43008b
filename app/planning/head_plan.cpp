#include "app/planning/head_plan.hpp"

#include <fmt/format.h>

#include "app/common/quantities.hpp"
#include "base/text_table.hpp"
#include "federation/common/parts/parts.hpp"

namespace hippocrypt::app {

std::string head_plan_text(const RunPlan& plan) {
  const federation::FederationConfig& config = plan.config;
  const federation::Parts parts{config};
  const auto rows = parts.stored_rows();
  if (!rows) return {};
  const PhaseSeconds seconds = plan.phase_seconds(config, config.run.rounds);
  TextTable table{{{"phase"},
                   {"work of a hospital"},
                   {"its traffic with the server", Align::right},
                   {"time", Align::right}}};
  const auto add = [&](const std::string& phase, const std::string& work, std::uint64_t bytes,
                       double time) {
    table.add_row({phase, work, bytes > 0 ? bytes_text(bytes) : "none",
                   plan.calibration ? duration_text(time) : "-"});
  };
  if (rows->needs_model)
    add(rows->description, fmt::format("{:.0f} tokens, once", plan.feature_tokens),
        plan.server.preparation.both(), seconds.preparation);
  for (const federation::Stage& stage : parts.stages()) {
    add(stage.name, fmt::format("{} steps", stage.steps),
        stage.passes_model() ? plan.server.step.both() * stage.steps : 0,
        stage.passes_model() ? seconds.model_steps : seconds.row_steps);
  }
  if (!rows->needs_model) return table.str() + '\n';
  return table.str() + fmt::format(
                           "a hospital keeps up to {} of features on disk until the run ends, and "
                           "{} of them in memory\n\n",
                           bytes_text(plan.disk.states), bytes_text(plan.memory.features));
}

nlohmann::ordered_json head_plan_json(const RunPlan& plan) {
  const federation::FederationConfig& config = plan.config;
  if (!federation::Parts{config}.stored_rows()) return nullptr;
  nlohmann::ordered_json seconds;
  if (plan.calibration) {
    const PhaseSeconds phases = plan.phase_seconds(config, config.run.rounds);
    seconds = {
        {"features", phases.preparation}, {"head", phases.row_steps}, {"lora", phases.model_steps}};
  }
  return {{"layer", config.head.layer},        {"steps", config.head_steps()},
          {"lora_steps", config.lora_steps()}, {"feature_tokens", plan.feature_tokens},
          {"disk_bytes", plan.disk.states},    {"memory_bytes", plan.memory.features},
          {"seconds", std::move(seconds)}};
}

}  // namespace hippocrypt::app
