// A plan as programs read it.

#include "app/common/json_output.hpp"
#include "app/planning/adapter_kinds.hpp"
#include "app/planning/effort_table.hpp"
#include "app/planning/gpu_forecast.hpp"
#include "app/planning/head_plan.hpp"
#include "app/planning/planned_budgets.hpp"
#include "app/planning/run_plan.hpp"
#include "base/notice_texts.hpp"
#include "federation/adapter/statement_json.hpp"
#include "federation/common/config_warnings.hpp"
#include "federation/common/training_size.hpp"

namespace hippocrypt::app {
namespace {

using federation::Traffic;
using nlohmann::ordered_json;

ordered_json derived_json(const RunPlan& plan) {
  ordered_json settings = ordered_json::array();
  for (const auto& setting : plan.config.derived) {
    settings.push_back(
        {{"key", setting.key}, {"value", setting.value}, {"reason", setting.reason}});
  }
  return settings;
}

ordered_json to_json(const std::optional<federation::AccountCheck>& account) {
  if (!account) return nullptr;
  return {{"is_new", account->is_new}, {"others", account->others}, {"refusal", account->refusal}};
}

ordered_json time_json(const RunPlan& plan) {
  if (!plan.calibration) return nullptr;
  const Calibration& calibration = *plan.calibration;
  return {{"run_seconds", or_null(plan.seconds_with_start())},
          {"start_seconds", or_null(plan.start ? plan.start->seconds : std::nullopt)},
          {"round_seconds", plan.round_seconds(calibration)},
          {"set_up_seconds", calibration.set_up_seconds},
          {"step_seconds", calibration.last_step().seconds},
          {"step_processor_seconds", calibration.last_step().processor_seconds},
          {"evaluation_seconds", calibration.evaluation.seconds},
          {"measured_steps", calibration.steps},
          {"measured_share", calibration.share},
          {"processors", plan.processors}};
}

ordered_json secagg_json(const RunPlan& plan) {
  if (!plan.secagg) return nullptr;
  const auto& params = *plan.secagg;
  return {{"threshold", params.threshold()},
          {"dropouts", params.hospitals() - params.smallest_sum()},
          {"colluders", params.colluders()},
          {"smallest_sum", params.smallest_sum()}};
}

/// Of the first hospital; the others differ by the lengths of their names.
ordered_json network_json(const RunPlan& plan) {
  if (plan.is_alone() && !plan.config.encryption.uses_server()) return nullptr;
  const Traffic round = plan.network_round(plan.hospitals.front());
  ordered_json out{{"step_tokens", step_tokens(plan.config)}, {"round", traffic_json(round)}};
  out["round_seconds_at_100_mbit"] =
      federation::seconds_on_link(std::max(round.up, round.down), federation::usual_link_megabits);
  return out;
}

ordered_json memory_json(const RunPlan& plan) {
  const auto& memory = plan.memory;
  return {{"peak_bytes", plan.peak_bytes()},
          {"measured", plan.calibration.has_value()},
          {"from_shapes",
           {{"peak_bytes", memory.peak(plan.at_work())},
            {"program", memory.program},
            {"model", memory.model},
            {"server", memory.server},
            {"shared", memory.shared},
            {"working", memory.working}}}};
}

}  // namespace

ordered_json traffic_json(const Traffic& traffic) {
  return {{"up", traffic.up}, {"down", traffic.down}};
}

ordered_json plan_json(const RunPlan& plan) {
  ordered_json hospitals = ordered_json::array();
  Traffic products, aggregator;
  for (const auto& hospital : plan.hospitals) {
    products += plan.server_products(hospital);
    aggregator += plan.aggregator_total(hospital);
    hospitals.push_back({{"name", hospital.name},
                         {"server_run", traffic_json(plan.server_products(hospital))},
                         {"aggregator_round",
                          traffic_json(plan.is_alone() ? Traffic{} : hospital.aggregator.round)},
                         {"aggregator_run", traffic_json(plan.aggregator_total(hospital))},
                         {"privacy", planned_budget_json(hospital.budget)},
                         {"account", to_json(hospital.account)},
                         {"warnings", texts_of(hospital.warnings)}});
  }
  return {{"run", plan.config.run.name},
          {"command", to_string(plan.command)},
          {"rounds", plan.config.training_rounds()},
          {"steps_per_round", plan.config.run.steps_per_round},
          {"oracle", plan.config.encryption.backend_name()},
          {"task", plan.config.task.type},
          {"trained_values", plan.values},
          {"head", head_plan_json(plan)},
          {"derived", derived_json(plan)},
          {"efforts", efforts_json(plan)},
          {"adapter_kinds", adapter_kinds_json(plan)},
          {"advice", advice_json(plan.advice)},
          {"advice_for_notes", advice_json(advice_for_notes(plan))},
          {"server",
           {{"setup", traffic_json(plan.server.setup)},
            {"preparation", traffic_json(plan.server.preparation)},
            {"preparation_hints", traffic_json(plan.server.preparation_hints)},
            {"step", traffic_json(plan.server.step)},
            {"step_hints", traffic_json(plan.server.step_hints)},
            {"round", traffic_json(plan.server_round())},
            {"evaluation", traffic_json(plan.server.evaluation)},
            {"padding", plan.padding},
            {"all_layers_bytes", plan.all_layers_bytes},
            {"run", traffic_json(products)}}},
          {"aggregator", {{"run", traffic_json(aggregator)}}},
          {"network", network_json(plan)},
          {"placement", plan.placement ? placement_json(*plan.placement) : nullptr},
          {"evaluation", plan.evaluation ? plan.evaluation->json() : nullptr},
          {"privacy", federation::headline_json(plan.statement)},
          {"quorum", plan.quorum()},
          {"secagg", secagg_json(plan)},
          {"budgets_suffice", plan.budgets_suffice()},
          {"hospitals", std::move(hospitals)},
          {"memory", memory_json(plan)},
          {"disk", to_json(plan.disk)},
          {"verdict", plan.verdict ? to_json(*plan.verdict) : nullptr},
          {"gpu", gpu_json(plan)},
          {"gpu_memory", gpu_memory_json(plan)},
          {"time", time_json(plan)},
          {"training", training_json(federation::TrainingSize::of(plan.config))},
          {"notices", notices_json(hospital_warnings(plan, setting_warnings(plan.config)))}};
}

}  // namespace hippocrypt::app
