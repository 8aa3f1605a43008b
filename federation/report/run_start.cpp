#include "federation/report/run_start.hpp"

#include <fmt/format.h>

#include "federation/common/run_settings.hpp"
#include "federation/common/settings/tables.hpp"

namespace hippocrypt::federation::metrics {
namespace {

template <class Section>
void add_section(RunStart& start, const std::string& name, Section section) {
  for (const settings::Row& row : settings_of(section)) {
    start.settings[name + "." + row.key] = value_text(row.field);
  }
}

}  // namespace

RunStart run_start(const FederationConfig& config, const RunRecord& record,
                   std::optional<bool> is_capped) {
  RunStart start;
  start.oracle = config.encryption.backend_name();
  start.rounds_planned = config.training_rounds();
  start.steps_per_round = config.run.steps_per_round;
  start.first_round = record.rounds + 1;
  start.unit = to_string(config.privacy.unit);
  if (config.privacy.patients == 0) is_capped = false;
  if (is_capped) start.relation = *is_capped ? "replace_one" : "add_remove";
  start.delta = config.privacy.delta;
  for (const auto& hospital : record.hospitals) start.budgets[hospital.name] = hospital.budget;
  if (!config.hospitals.empty()) {
    for (const auto& setting : run_settings(config, 0)) {
      if (setting.key != "hospital.name") start.settings[setting.key] = setting.value;
    }
  }
  start.settings["training.batch_size"] = fmt::format("{:g}", config.batch_size());
  add_section(start, "rounds", config.rounds);
  if (config.rounds.quorum == 0) start.settings["rounds.quorum"] = "derived";
  if (config.secagg.enabled) {
    add_section(start, "secagg", config.secagg);
    if (config.secagg.threshold == 0) start.settings["secagg.threshold"] = "derived";
  } else {
    start.settings["secagg.enabled"] = "false";
  }
  start.settings["aggregation.strategy"] = config.aggregation.strategy_name();
  start.settings["aggregation.learning_rate"] = fmt::format("{}", config.aggregation.learning_rate);
  for (const Setting& setting : federation_settings(config)) {
    if (setting.key.starts_with("evaluation.")) start.settings[setting.key] = setting.value;
  }
  return start;
}

}  // namespace hippocrypt::federation::metrics
