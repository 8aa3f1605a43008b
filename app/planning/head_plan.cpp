#include "app/planning/head_plan.hpp"

#include <fmt/format.h>

#include "app/common/quantities.hpp"
#include "base/text_table.hpp"
#include "federation/client/features/feature_bounds.hpp"
#include "federation/common/parts/parts.hpp"

namespace hippocrypt::app {

void count_features(const federation::FederationConfig& config,
                    const federation::HospitalData& data, std::size_t hospitals,
                    FeatureWork& work) {
  const federation::Stage first = federation::Parts{config}.stages().front();
  if (!first.rows || first.steps == 0 || !first.rows->needs_model) return;
  double tokens = 0, rows = 0;
  const auto add = [&](const std::vector<task::TokenSequence>& windows, double share) {
    for (const task::TokenSequence& window : windows) {
      tokens += share * static_cast<double>(window.size());
      rows += share * static_cast<double>(window.rows.size());
    }
  };
  const double needed = needed_feature_share(config);
  for (const federation::DataUnit& unit : data.train) add(unit.sequences, needed);
  add(data.heldout, 1);
  work.tokens += tokens / static_cast<double>(hospitals);
  work.most_rows = std::max(work.most_rows, static_cast<std::uint64_t>(rows));
}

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
    add(rows->description, fmt::format("{:.0f} tokens, once", plan.features.tokens),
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
          {"lora_steps", config.lora_steps()}, {"feature_tokens", plan.features.tokens},
          {"disk_bytes", plan.disk.states},    {"memory_bytes", plan.memory.features},
          {"seconds", std::move(seconds)}};
}

}  // namespace hippocrypt::app
