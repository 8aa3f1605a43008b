#include "cli/console/run_outcome.hpp"

#include "base/file.hpp"
#include "cli/console/files.hpp"
#include "federation/adapter/adapter_statement.hpp"
#include "federation/adapter/weights_hash.hpp"
#include "federation/client/state/first_adapter.hpp"
#include "records/runs/own_model.hpp"
#include "records/runs/verdict.hpp"

namespace hippocrypt::cli {
namespace {

Json study_result_in(const std::filesystem::path& adapter) {
  const Json evaluation = stored_json(adapter / "evaluation.json");
  if (evaluation.is_null()) return nullptr;
  return {{"sentence", text_in(evaluation, "sentence")},
          {"measure", text_in(evaluation, "measure")},
          {"epsilon", field_in(evaluation, "epsilon")},
          {"before", field_in(field_in(evaluation, "before"), "value")},
          {"after", field_in(field_in(evaluation, "after"), "value")}};
}

/// Adds whether the run began with a new head, which gets only its score.
Json shown_verdict(const std::filesystem::path& folder, const app::Verdict& verdict) {
  const bool has_start = is_there(folder / federation::start_folder) ||
                         !federation::kept_first_adapter(folder).empty();
  Json json = app::verdict_json(verdict);
  json["is_of_new_head"] = !verdict.is_of_loss() && !has_start && run_has_head(folder);
  return json;
}

/// Returns null for a statement that was written for other weights.
Json bound_statement(const std::filesystem::path& adapter) {
  Json statement = stored_json(adapter / "privacy_statement.json");
  if (statement.is_null()) return statement;
  const auto hash = federation::hash_of_adapter(adapter);
  return hash && *hash == text_in(statement, "adapter_sha256") ? statement : Json{};
}

Json own_stated_run(const Json& statement, const std::string& name) {
  Json runs = field_in(statement, "evaluations");
  if (runs.empty() || text_in(runs.back(), "run") != name) runs = field_in(statement, "runs");
  return runs.empty() ? Json{} : runs.back();
}

/// The planned epsilon of an earlier release is no bound, so a ledger's may be larger.
Json epsilon_of_own_run(const Json& run) {
  Json epsilon = field_in(run, "planned_epsilon");
  if (run.contains("bound")) return epsilon;
  for (const Json& hospital : field_in(run, "hospitals"))
    epsilon = std::max(epsilon, field_in(hospital, "epsilon"));
  return epsilon;
}

}  // namespace

std::string task_of_run(const std::filesystem::path& folder) {
  return text_in(field_in(stored_json(folder / "adapter/adapter_record.json"), "task"), "type");
}

bool run_has_assertions(const std::filesystem::path& folder) {
  const Json task = field_in(stored_json(folder / "adapter/adapter_record.json"), "task");
  return !texts_in(task, "assertions").empty();
}

bool run_has_head(const std::filesystem::path& folder) {
  return text_in(stored_json(folder / "adapter/adapter_config.json"), "task_type")
      .ends_with("_CLS");
}

Json run_outcome(const std::filesystem::path& folder) {
  const auto verdict = app::load_verdict(folder);
  const Json statement = bound_statement(folder / "adapter");

  const Json own = own_stated_run(statement, folder.filename().string());
  Json outcome{
      {"task", task_of_run(folder)},
      {"has_head", run_has_head(folder)},
      {"result", verdict && *verdict ? shown_verdict(folder, **verdict) : Json{}},
      {"study_result", study_result_in(folder / "adapter")},
      {"own_model", stored_json(folder / app::own_model_file)},
      {"is_private", text_in(statement, "status") != "not_private"},
      {"has_result_page", is_there(folder / "adapter/result.html")},
      {"planned_epsilon", epsilon_of_own_run(own)},
      {"model_epsilon", statement.contains("headline") ? field_in(statement, "epsilon") : Json{}},
      {"privacy_headline", text_in(statement, "headline")},
      {"privacy_warnings", texts_in(statement, "warnings")}};
  if (own.contains("collusion_epsilon"))
    outcome["planned_collusion_epsilon"] = own.at("collusion_epsilon");
  if (statement.contains("collusion_epsilon"))
    outcome["model_collusion_epsilon"] = statement.at("collusion_epsilon");
  return outcome;
}

}  // namespace hippocrypt::cli
