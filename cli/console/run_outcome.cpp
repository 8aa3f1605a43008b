#include "cli/console/run_outcome.hpp"

#include "app/runs/verdict.hpp"
#include "base/file.hpp"
#include "cli/console/files.hpp"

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

}  // namespace

std::string task_of_run(const std::filesystem::path& folder) {
  return text_in(field_in(stored_json(folder / "adapter/adapter_record.json"), "task"), "type");
}

Json run_outcome(const std::filesystem::path& folder) {
  const auto verdict = app::load_verdict(folder);
  const Json statement = stored_json(folder / "adapter/privacy_statement.json");
  const Json runs = field_in(statement, "runs");
  return {
      {"task", task_of_run(folder)},
      {"result", verdict && *verdict ? app::verdict_json(**verdict) : Json{}},
      {"study_result", study_result_in(folder / "adapter")},
      {"has_result_page", is_there(folder / "adapter/result.html")},
      {"planned_epsilon", runs.empty() ? Json{} : field_in(runs.back(), "planned_epsilon")},
      {"model_epsilon", statement.contains("headline") ? field_in(statement, "epsilon") : Json{}},
      {"privacy_headline", text_in(statement, "headline")},
      {"privacy_warnings", texts_in(statement, "warnings")}};
}

}  // namespace hippocrypt::cli
