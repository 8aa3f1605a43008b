#include "federation/adapter/adapter_output.hpp"

#include <algorithm>
#include <cmath>

#include "base/file.hpp"
#include "federation/adapter/adapter_factory.hpp"
#include "federation/adapter/adapter_record.hpp"
#include "federation/adapter/planned_bound.hpp"
#include "model/files/adapter_lora.hpp"
#include "privacy/accounting/calibration.hpp"

namespace hippocrypt::federation {

StatedRun planned_run(const FederationConfig& config, const std::string& run,
                      const std::filesystem::path& run_folder) {
  const PrivacyConfig& settings = config.privacy;
  StatedRun stated{run,
                   std::string{to_string(settings.unit)},
                   to_string(settings.ledger),
                   settings.sampling_rate,
                   settings.noise_multiplier,
                   settings.delta};
  stated.cohorts = config.named_cohorts();
  for (const auto& hospital : config.hospitals) stated.hospitals.push_back({hospital.name});
  privacy::RunBound& bound = stated.bound.emplace(planned_bound(config));
  // A run that an earlier release began may have had less noise above the cap, and a larger delta.
  if (const auto plan = read_run_plan(run_folder)) {
    const privacy::RunBound begun = plan->runs.back().bound.value_or(bound);
    if (begun.capped_epsilon == 0) bound.capped_epsilon = 0;
    if (begun.overflow_delta > 0) bound.overflow_delta = planned_overflow_delta(config);
  }
  return stated;
}

Status keep_run_plan(const FederationConfig& config, const std::filesystem::path& run_folder) {
  HIPPOCRYPT_TRY(auto plan, read_model_statement(config.model.path));
  StatedRun& run = plan.runs.emplace_back(planned_run(config, config.run.name, run_folder));
  const bool began_without_plan =
      !read_run_plan(run_folder) && is_there(run_folder / "metrics.jsonl");
  if (run.bound && began_without_plan) {
    run.bound->capped_epsilon = 0;
    run.bound->overflow_delta = planned_overflow_delta(config);
  }
  add_planned_count(config, plan);
  return write_run_plan(plan, run_folder);
}

namespace {

StatedRun with_fitted_bound(StatedRun run) {
  if (!run.bound) return run;
  privacy::RunBound& bound = *run.bound;
  std::uint64_t planned = 0, charged = 0;
  for (const auto& stretch : bound.training) planned += stretch.second;
  for (const StatedHospital& hospital : run.hospitals) charged = std::max(charged, hospital.steps);
  // Earlier releases repeated any number of batches after crashes.
  if (bound.capped_epsilon == 0 && planned > 0 && charged > planned)
    bound.training.front().second += std::min<std::uint64_t>(charged - planned, UINT32_MAX);
  const auto is_below_cap = [](const StatedHospital& one) { return one.relation == "add_remove"; };
  if (bound.capped_epsilon == 0 && std::ranges::all_of(run.hospitals, is_below_cap))
    bound.has_cap = false;
  if (!bound.is_valid()) run.bound.reset();
  return run;
}

}  // namespace

StatedRun concluded_run(StatedRun run) {
  run = with_fitted_bound(std::move(run));
  if (!run.bound) return run;
  const privacy::RunBound& bound = *run.bound;
  if (const double epsilon = privacy::bound_epsilon({&bound, 1}, bound.delta);
      std::isfinite(epsilon)) {
    run.planned_epsilon = epsilon;
    run.collusion = privacy::bound_collusion(bound);
  }
  return run;
}

void add_planned_count(const FederationConfig& config, AdapterStatement& history) {
  const PatientCountConfig& counting = config.evaluation.counting;
  if (!counting.comes_first) return;
  StatedRun count = planned_run(config, "count-" + config.run.name, {});
  // Without any noise that fits, the bound is infinite.
  const auto noise = privacy::rounded_noise_multiplier({counting.epsilon, count.delta, 1, 1});
  count.bound = privacy::RunBound{
      .delta = count.delta, .evaluation_noise = noise ? *noise : 0, .evaluations = 1};
  history.add(concluded_run(std::move(count)));
}

privacy::Statement planned_statement(const FederationConfig& config, AdapterStatement inherited,
                                     std::vector<StatedHospital> hospitals) {
  if (config.privacy.is_public) {
    inherited.public_runs.push_back(config.run.name);
    return state_model(inherited);
  }
  StatedRun run = planned_run(config, config.run.name, {});
  if (!hospitals.empty()) run.hospitals = std::move(hospitals);
  add_planned_count(config, inherited);
  inherited.add(with_fitted_bound(std::move(run)));
  return state_model(inherited);
}

Status write_adapter(const FederationConfig& config, const model::LoraAdapter& adapter,
                     const AdapterStatement& statement, const std::filesystem::path& folder) {
  const std::string base = config.model.path.string();
  const task::TaskConfig task = with_kept_columns(config.task, folder.parent_path());
  // The record comes first, so that a crash leaves no adapter that has lost its task.
  HIPPOCRYPT_TRY_VOID(write_adapter_record(make_adapter_record(task, base), folder));
  HIPPOCRYPT_TRY_VOID(model::save_lora_adapter(adapter, base, folder));
  HIPPOCRYPT_TRY(auto whole, read_model_statement(config.model.path));
  whole.append(statement);
  return write_statement(whole, folder);
}

Status write_adapter(const FederationConfig& config, model::LoraAdapter start,
                     const std::vector<float>& values, const AdapterStatement& statement,
                     const std::filesystem::path& folder) {
  model::scatter<float>(values, trainable_of(config.adapter.mode), start);
  return write_adapter(config, start, statement, folder);
}

}  // namespace hippocrypt::federation
