#include "app/planning/public_start.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "app/settings/load_config.hpp"
#include "app/settings/shared_settings.hpp"
#include "base/byte_reader.hpp"
#include "base/file.hpp"
#include "base/placeholders.hpp"
#include "base/sha256.hpp"
#include "federation/common/run_record.hpp"
#include "model/files/model_sample.hpp"
#include "task/config/answer_form.hpp"
#include "task/config/task_type.hpp"
#include "task/notes/note_file.hpp"

namespace hippocrypt::app {
namespace {

constexpr std::size_t most_public_pair_bytes = std::size_t{1} << 30;
constexpr double public_start_rate = 0.0015;

toml::array toml_list(const std::vector<std::string>& texts) {
  toml::array list;
  for (const std::string& text : texts) list.push_back(text);
  return list;
}

std::string absolute_text(const std::filesystem::path& path) {
  return std::filesystem::absolute(path).lexically_normal().string();
}

/// Returns whether the table of pairs has the column, or all that a template names.
bool pairs_have(const federation::FederationConfig& config, const std::string& columns) {
  const auto is_column = [&config](const std::string& name) {
    return name == "text" || notes::has_column(config.adapter.public_pairs, {}, name);
  };
  if (find_placeholders(columns).empty())
    return !columns.empty() && notes::has_column(config.adapter.public_pairs, {}, columns);
  return std::ranges::all_of(columns_named_by(columns), is_column);
}

/// The pairs are read as the notes are if they have the same columns, and else by the usual names.
toml::table reading_of_pairs(const federation::FederationConfig& config) {
  const notes::ReadOptions& of_notes = config.hospitals.front().note_fields;
  toml::table reading{{"patient", "none"}};
  if (pairs_have(config, of_notes.text)) reading.insert("text", of_notes.text);
  for (const std::string& answer :
       {of_notes.answer, config.task.answer_column, std::string{"answer"}}) {
    if (pairs_have(config, answer)) reading.insert("answer", answer);
  }
  return reading;
}

toml::table task_of_pairs(const federation::FederationConfig& config) {
  toml::table task = prompt_settings(config.task);
  task.insert("type", config.task.type);
  if (!pairs_have(config, config.task.input)) task.erase("input");
  if (!task::composed_columns(config.task.answer_column).empty())
    task.insert("answer_column", config.task.answer_column);
  return task;
}

/// Returns all settings that decide what the start learns, without any path.
toml::table learning_settings(const Document& document,
                              const federation::FederationConfig& config) {
  const bool is_thorough = config.training.effort == federation::Effort::thorough;
  toml::table settings{{"task", task_of_pairs(config)},
                       {"adapter", toml::table{}},
                       {"training", toml::table{{"effort", is_thorough ? "standard" : "quick"},
                                                {"learning_rate", public_start_rate},
                                                {"notes_per_patient", 1}}},
                       {"privacy", toml::table{{"public", true}, {"unit", "note"}}},
                       {"evaluation", toml::table{{"every", 0}}},
                       {"hospital", toml::array{toml::table{{"name", "public"},
                                                            {"notes", reading_of_pairs(config)}}}}};
  // The run's adapter must hold that of its start.
  for (const auto& [section, key] : {std::pair{"adapter", "rank"},
                                     {"adapter", "targets"},
                                     {"adapter", "blocks"},
                                     {"adapter", "invocation_tokens"},
                                     {"training", "max_note_tokens"}}) {
    if (const toml::node* value = document.root()[section][key].node())
      settings[section].as_table()->insert(key, *value);
  }
  return settings;
}

std::string name_of_start(const toml::table& learning, const federation::FederationConfig& config,
                          ByteView pairs) {
  Sha256 hash;
  const std::string text = last_name_of(config.model.path) + toml_file_text(learning);
  hash.add_field(as_bytes(text));
  hash.add_field(pairs);
  const auto sample = model::sample_model(config.model.path.string(), model::Sampled::weights);
  for (const auto& [matrix, values] : sample.weights) hash.add_field(raw_bytes(values.bfloat16));
  return fmt::format("start-{:.12}", to_hex(hash.finish()));
}

/// Public pairs need no blind server, but a hospital that has one may have only a client part.
void add_machine_settings(const Document& document, const federation::FederationConfig& config,
                          toml::table& settings) {
  settings.insert("model", toml::table{{"path", absolute_model(config.model.path.string())}});
  if (const toml::node* engine = document.find("engine")) settings.insert("engine", *engine);
  const bool has_server = !config.server.site.empty() && config.encryption.uses_server();
  settings.insert("encryption", toml::table{{"oracle", has_server ? "auto" : "plain-int8"}});
  if (has_server)
    settings.insert("server", toml::table{{"site", absolute_text(config.server.site)}});
  if (config.privacy.ledger_home.empty()) return;
  settings["privacy"].as_table()->insert("ledger_home", absolute_text(config.privacy.ledger_home));
}

/// Reads the pairs as the start's settings say.
Result<std::size_t> count_pairs(const Document& document,
                                const federation::FederationConfig& config,
                                const toml::table& settings) {
  const auto columns = settings["hospital"][0]["notes"];
  notes::ReadOptions reading{.text = columns["text"].value_or(""),
                             .patient = "none",
                             .answer = columns["answer"].value_or(""),
                             .asked = {.reads_inputs = true},
                             .pairs = {.has_second_rules = true},
                             .needs_patients = false};
  reading.pairs.input = settings["task"]["input"].value_or("");
  const auto file = notes::read_notes(config.adapter.public_pairs, reading);
  if (!file) return document.problem("adapter.public_pairs", file.error().detail);
  return std::max<std::size_t>(file->report.train_patients, 1);
}

bool has_trained_adapter(const std::filesystem::path& run) {
  const auto record = federation::load_run_record(run);
  return record && record->status == federation::RunStatus::finished && is_there(run / "adapter");
}

}  // namespace

Result<PublicStart> PublicStart::of(const Document& document,
                                    const federation::FederationConfig& config,
                                    const std::filesystem::path& runs) {
  constexpr const char* key = "adapter.public_pairs";
  if (!config.task.writes_answers()) {
    return document.problem(key,
                            "is for written answers; for another task, train the start with "
                            "`train --public`, and name it in adapter.start");
  }
  const auto pairs = read_file(config.adapter.public_pairs, most_public_pair_bytes);
  if (!pairs) {
    return document.problem(
        key, pairs.error().detail + "; restore the table, or write the configuration again");
  }
  toml::table settings = learning_settings(document, config);
  const std::string name = name_of_start(settings, config, *pairs);
  const std::filesystem::path folder = absolute_text(runs / name);
  if (has_trained_adapter(folder)) return PublicStart{.folder = folder, .is_trained = true};
  HIPPOCRYPT_TRY(const std::size_t count, count_pairs(document, config, settings));
  settings["privacy"].as_table()->insert("patients", static_cast<std::int64_t>(count));
  settings["hospital"][0]["notes"].as_table()->insert("path",
                                                      absolute_text(config.adapter.public_pairs));
  settings.insert("run", toml::table{{"name", name}});
  add_machine_settings(document, config, settings);
  return PublicStart{.folder = folder, .settings = toml_file_text(settings), .pairs = count};
}

Result<federation::FederationConfig> PublicStart::config() const {
  HIPPOCRYPT_TRY(const Document document, Document::parse(settings, settings_file(), {}));
  return read_config(document);
}

toml::table prompt_settings(const task::TaskConfig& task) {
  toml::table settings;
  if (type_of(task).has_key("instruction")) {
    settings = toml::table{{"instruction", task.instruction},
                           {"template", std::string{template_of(task)}},
                           {"input", task.input},
                           {"reading", std::int64_t{task.reading}},
                           {"chat_date", task.chat_date},
                           {"format", to_string(task.format)}};
  }
  if (task.has_examples()) {
    settings.insert("example_inputs", toml_list(task.example_inputs));
    settings.insert("example_answers", toml_list(task.example_answers));
  }
  if (!task.answer_values->empty())
    settings.insert("answer_values", toml_list(*task.answer_values));
  return settings;
}

}  // namespace hippocrypt::app
