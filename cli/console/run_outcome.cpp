#include "cli/console/run_outcome.hpp"

#include <fmt/format.h>

#include "app/records/runs/invocation.hpp"
#include "app/records/runs/own_model.hpp"
#include "app/records/runs/verdict.hpp"
#include "base/file.hpp"
#include "base/sha256.hpp"
#include "base/utf8.hpp"
#include "cli/console/files.hpp"
#include "federation/adapter/adapter_statement.hpp"
#include "federation/adapter/statement_json.hpp"
#include "federation/client/state/first_adapter.hpp"
#include "federation/evaluation/evaluation_file.hpp"
#include "privacy/statement/wording.hpp"

namespace hippocrypt::cli {
namespace {

Json study_result_in(const std::filesystem::path& adapter) {
  const auto loaded = federation::load_evaluation(adapter);
  const auto result = loaded ? *loaded : std::nullopt;
  if (!result) return nullptr;
  const Json evaluation = federation::evaluation_json(*result);
  return {{"sentence", text_in(evaluation, "sentence")},
          {"measure", text_in(evaluation, "measure")},
          {"is_hidden", is_set(evaluation, "is_hidden")},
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

void add_written_settings(const toml::node& node, const std::string& key, Json& settings) {
  constexpr std::size_t most_bytes = 200;
  const std::string prefix = key.empty() ? "" : key + '.';
  if (const toml::table* table = node.as_table()) {
    for (const auto& [name, value] : *table)
      add_written_settings(value, prefix + std::string{name.str()}, settings);
  } else if (node.is_array_of_tables()) {
    const toml::array& sections = *node.as_array();
    for (std::size_t i = 0; i < sections.size(); ++i)
      add_written_settings(sections[i], prefix + std::to_string(i), settings);
  } else {
    const std::string text = node.is_string() ? node.as_string()->get() : app::printed_toml(node);
    settings[key] = text.size() <= most_bytes ? text
                                              : fmt::format("{} ({:.8})", shown(text, most_bytes),
                                                            to_hex(sha256(as_bytes(text))));
  }
}

}  // namespace

Json written_settings_json(const std::filesystem::path& folder) {
  Json settings = Json::object();
  if (const auto document = app::document_of_run(folder))
    add_written_settings(document->root(), "", settings);
  settings.erase("run.name");
  return settings;
}

std::string task_of_run(const std::filesystem::path& folder) {
  return text_in(field_in(stored_json(folder / "adapter/adapter_record.json"), "task"), "type");
}

bool run_has_assertions(const std::filesystem::path& folder) {
  const Json task = field_in(stored_json(folder / "adapter/adapter_record.json"), "task");
  return !texts_in(task, "assertions").empty();
}

bool run_has_head(const std::filesystem::path& folder) {
  if (is_there(folder / "adapter/head.json")) return true;
  return text_in(stored_json(folder / "adapter/adapter_config.json"), "task_type")
      .ends_with("_CLS");
}

Json run_outcome(const std::filesystem::path& folder) {
  const auto verdict = app::load_verdict(folder);

  const auto model = federation::stored_statement(folder / "adapter");
  const Json stated = model ? Json(federation::headline_json(*model)) : Json{};
  Json outcome{
      {"task", task_of_run(folder)},
      {"has_head", run_has_head(folder)},
      {"result", verdict && *verdict ? shown_verdict(folder, **verdict) : Json{}},
      {"study_result", study_result_in(folder / "adapter")},
      {"own_model", stored_json(folder / app::own_model_file)},
      {"is_private", model && model->status != privacy::StatementStatus::not_private},
      {"has_result_page", is_there(folder / "adapter/result.html")},
      {"planned_epsilon", field_in(stated, "epsilon")},
      {"model_epsilon", field_in(stated, "epsilon")},
      {"privacy_headline", text_in(stated, "headline")},
      {"may_leave", text_in(stated, "may_leave")},
      {"may_leave_text", text_in(stated, "may_leave_text")},
      {"privacy_figure", model ? short_headline(*model) : ""},
      {"privacy_warnings", clause_texts(model ? model->reservations : privacy::Clauses{})}};

  if (stated.contains("collusion_epsilon"))
    outcome["planned_collusion_epsilon"] = outcome["model_collusion_epsilon"] =
        stated.at("collusion_epsilon");
  return outcome;
}

Json RunInputs::of(const std::filesystem::path& folder, const std::string& started) {
  const std::lock_guard lock{mutex_};
  Json& known = known_[folder.string() + started];
  if (!known.is_null()) return known;
  const Json base = field_in(stored_json(folder / "adapter_record.json"), "base_model");
  const std::string name = text_in(base, "name");
  known = {{"base_model", name.empty() ? text_in(base, "path") : name},
           {"note_files", Json::array()}};
  if (const auto config = app::config_with_notes_of(folder)) {
    for (const auto& hospital : config->hospitals)
      if (!hospital.notes.empty()) known["note_files"].push_back(hospital.notes.string());
  }
  return known;
}

}  // namespace hippocrypt::cli
