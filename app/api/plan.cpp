#include "hippocrypt/plan.hpp"
#include "app/planning/adapter_kinds.hpp"

#include <atomic>
#include <sstream>

#include "app/api/resolve_config.hpp"
#include "app/common/json_output.hpp"
#include "app/common/scratch_folder.hpp"
#include "app/common/without_exceptions.hpp"
#include "app/planning/encoder_plan.hpp"
#include "app/planning/public_start.hpp"
#include "app/planning/run_plan.hpp"
#include "app/settings/document.hpp"
#include "app/settings/load_config.hpp"
#include "app/settings/site_config.hpp"
#include "base/notice_texts.hpp"
#include "federation/common/config_warnings.hpp"
#include "hippocrypt/run_options.hpp"
#include "task/config/head_traits.hpp"

namespace hippocrypt {
namespace {

/// Leaves out an effort that the file's other settings do not allow.
Result<std::vector<federation::FederationConfig>> each_effort(
    const std::filesystem::path& file, std::span<const std::string> overrides) {
  HIPPOCRYPT_TRY(auto document, app::Document::load(file, overrides));
  std::vector<federation::FederationConfig> configs;
  for (const federation::Effort effort : federation::efforts) {
    HIPPOCRYPT_TRY_VOID(document.apply(std::string{"training.effort="} + to_string(effort)));
    auto config = app::read_config(document, {.all_notes = true, .strategy = true});
    if (config) configs.push_back(std::move(config).value());
  }
  return configs;
}

Result<app::PlanInputs> plan_inputs(const Config& config, const PlanOptions& options) {
  if (!(options.bandwidth_mbit >= 0) || !(options.server_speed > 0)) {
    return Error{Errc::invalid_config,
                 "PlanOptions::bandwidth_mbit must be 0 or more, and server_speed above 0"};
  }
  app::PlanInputs inputs;
  HIPPOCRYPT_TRY(const bool is_site, app::is_site_file(config.file()));
  HIPPOCRYPT_TRY(auto run, is_site ? app::resolve_site(config, options.note_sources)
                                   : app::resolve_config(config, options.note_sources));
  if (run.site) inputs.site = {app::hospital_index(run.config, *run.site), *run.site};
  inputs.config = std::move(run.config);
  HIPPOCRYPT_TRY(inputs.server_site, app::load_remote_server(inputs.config));
  inputs.notes = std::move(run.notes);
  if (inputs.config.training.recipe > 0) {
    HIPPOCRYPT_TRY(inputs.efforts, is_site ? each_effort(inputs.site->file.federation, {})
                                           : each_effort(config.file(), config.overrides()));
  }
  inputs.other_kind =
      is_site ? app::other_adapter_kind(inputs.config, inputs.site->file.federation, {})
              : app::other_adapter_kind(inputs.config, config.file(), config.overrides());
  // With name features, the effort only tells init whether to choose an encoder.
  std::erase_if(inputs.efforts, [&inputs](const federation::FederationConfig& other) {
    return !head_traits(other.task).follows_effort &&
           other.training.effort != inputs.config.training.effort;
  });
  inputs.config.privacy.is_first_use = options.first_use;
  inputs.config.privacy.allows_overlap = options.allow_overlap;
  inputs.calibrate = options.calibrate;
  inputs.assumed = {options.bandwidth_mbit, options.server_speed};
  return inputs;
}

Plan public_plan(const app::RunPlan& forecast) {
  Plan out;
  for (const app::HospitalPlan& hospital : forecast.hospitals) {
    const federation::BudgetForecast& budget = hospital.budget;
    auto warnings = texts_of(hospital.warnings);
    if (hospital.account && !hospital.account->refusal.empty()) {
      warnings.push_back("the run will be refused: " + hospital.account->refusal);
    }
    out.hospitals.push_back({hospital.name, budget.before.epsilon, budget.after.epsilon,
                             budget.budget, budget.rounds, std::move(warnings)});
    Plan::Hospital& added = out.hospitals.back();
    if (budget.collusion_before) added.collusion_epsilon_before = budget.collusion_before->epsilon;
    if (budget.collusion_after) added.collusion_epsilon_after = budget.collusion_after->epsilon;
  }
  out.warnings = texts_of(federation::setting_warnings(forecast.config));
  out.peak_memory_bytes = forecast.peak_bytes();
  out.seconds = forecast.seconds_with_start();
  out.text = app::plan_text(forecast);
  out.summary = app::plan_summary(forecast);
  std::ostringstream text;
  app::print_json(text, app::plan_json(forecast));
  out.json = text.str();
  return out;
}

Result<app::StartForecast> forecast_start(const app::PublicStart& start,
                                          const app::PlanInputs& of_run,
                                          const std::filesystem::path& scratch) {
  app::PlanInputs inputs;
  HIPPOCRYPT_TRY(inputs.config, start.config());
  HIPPOCRYPT_TRY(inputs.server_site, app::load_remote_server(inputs.config));
  inputs.calibrate = of_run.calibrate;
  inputs.assumed = of_run.assumed;
  inputs.stop = of_run.stop;
  inputs.scratch = scratch;
  HIPPOCRYPT_TRY(const app::RunPlan plan, app::plan_run(std::move(inputs)));
  return app::StartForecast{start.pairs, plan.config.lora_steps(), plan.run_seconds(),
                            plan.peak_bytes()};
}

/// Plans the run from its public start if that is in the usual folder, and else both.
Result<Plan> plan_with_start(Config config, const PlanOptions& options, app::PlanInputs inputs,
                             const std::filesystem::path& scratch) {
  HIPPOCRYPT_TRY(const auto document, app::Document::load(config.file(), config.overrides()));
  HIPPOCRYPT_TRY(const auto start,
                 app::PublicStart::of(document, inputs.config, RunOptions{}.runs));
  if (start.is_trained) {
    HIPPOCRYPT_TRY_VOID(config.set("adapter.start", start.folder.string()));
    return plan(config, options);
  }
  HIPPOCRYPT_TRY(const app::StartForecast first, forecast_start(start, inputs, scratch));
  HIPPOCRYPT_TRY(auto forecast, app::plan_run(std::move(inputs)));
  forecast.start = first;
  return public_plan(forecast);
}

}  // namespace

Result<Plan> plan(const Config& config, const PlanOptions& options) {
  return app::without_exceptions([&]() -> Result<Plan> {
    HIPPOCRYPT_TRY(auto inputs, plan_inputs(config, options));
    HIPPOCRYPT_TRY(const auto scratch, app::ScratchFolder::create("plan"));
    inputs.scratch = scratch->next();
    std::atomic<bool> stop{false};
    const std::stop_callback on_stop{options.stop, [&stop] { stop = true; }};
    inputs.stop = &stop;
    if (inputs.config.adapter.awaits_start())
      return plan_with_start(config, options, std::move(inputs), scratch->next());
    if (app::plans_encoder(inputs)) return app::plan_encoder(std::move(inputs));
    HIPPOCRYPT_TRY(const auto forecast, app::plan_run(std::move(inputs)));
    return public_plan(forecast);
  });
}

}  // namespace hippocrypt
