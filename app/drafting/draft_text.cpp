// Writes the text of a new configuration.

#include <fmt/format.h>

#include <algorithm>

#include "app/drafting/steps.hpp"
#include "app/planning/toy_model.hpp"
#include "app/settings/document.hpp"
#include "app/settings/model_scales.hpp"
#include "base/file.hpp"
#include "base/plain_name.hpp"
#include "base/text.hpp"
#include "base/trim.hpp"
#include "federation/adapter/adapter_record.hpp"
#include "federation/common/run_settings.hpp"
#include "federation/common/settings/tables.hpp"
#include "model/files/hub_cache.hpp"
#include "model/files/model_sample.hpp"
#include "model/files/open_weights.hpp"
#include "task/config/input_template.hpp"
#include "task/config/label_fields.hpp"

namespace hippocrypt::app {
namespace {

std::string run_name_of_file(const std::filesystem::path& file) {
  const std::string name = hyphenated(file.stem().string());
  return is_plain_name(name) ? name : plain_name_of(name);
}

/// A path as the file in `folder` has to name it.
std::string from_folder(const std::string& path, const std::filesystem::path& folder) {
  if (model::is_reserved_model_name(path) || std::filesystem::path{path}.is_absolute()) return path;
  return std::filesystem::absolute(path)
      .lexically_proximate(std::filesystem::absolute(folder))
      .string();
}

/// Returns the model as the file in `folder` has to name it. A Hub name stays as it is.
std::string model_from_folder(const std::string& spec, const std::filesystem::path& folder) {
  return model::is_hub_name(spec) && !is_there(spec) ? spec : from_folder(spec, folder);
}

std::string notes_line(const NotesSource& notes, const std::filesystem::path& folder) {
  NotesSource moved{from_folder(notes.path, folder), notes.fields};
  for (const auto option : notes::file_options) {
    std::string& file = moved.fields.*option;
    if (!file.empty()) file = from_folder(file, folder);
  }
  return fmt::format("notes = {}\n", notes_value(moved));
}

std::string hospital_lines(const HospitalName& hospital, const NotesSource& notes,
                           const std::filesystem::path& folder) {
  std::string text = fmt::format("\n[[hospital]]\nname = {}\n", toml_string(hospital.name));
  if (!hospital.title.empty()) text += fmt::format("title = {}\n", toml_string(hospital.title));
  for (const std::string& line : hospital.lines) text += line + '\n';
  return notes.path.empty() ? text : text + notes_line(notes, folder);  // They may be elsewhere.
}

std::string group_lines(const DraftOptions& options, const NotesSource& notes,
                        const std::filesystem::path& folder) {
  const PartitionOptions& partition = options.partition;
  std::string text =
      fmt::format("\n[[group]]\nname = \"hospital\"\ncount = {}\n{}",
                  std::max<std::size_t>(partition.hospitals, 1), notes_line(notes, folder));
  if (!partition.column.empty()) text += "partition_by = " + toml_string(partition.column) + '\n';
  if (!partition.dirichlet.is_open())
    text += "dirichlet = " + partition.dirichlet.toml() + "  # lower is more uneven\n";
  if (!options.setting("simulation.partition_seed").empty()) return text;
  return text + "\n[simulation]\npartition_seed = 1  # keeps the partition when run.seed changes\n";
}

/// Writes SECTION.KEY=VALUE into its section, which is made where there is none.
void add_setting(std::string& text, const std::string& setting) {
  const std::size_t equals = std::min(setting.find('='), setting.size());
  const std::size_t point = std::min(setting.find('.'), equals);
  const std::string header =
      fmt::format("\n[{}]\n", without_outer_spaces(setting.substr(0, point)));
  const std::string key = setting.substr(std::min(point + 1, equals), equals - point - 1);
  std::string value = setting.substr(std::min(equals + 1, setting.size()));
  if (!parse_toml("x = " + value)) value = toml_string(value);
  std::size_t at = text.find(header);
  if (at == std::string::npos) {
    at = text.size();
    text += header;
  }
  text.insert(at + header.size(), fmt::format("{} = {}\n", key, value));
}

std::string epsilon_line(const DraftOptions& options) {
  if (options.is_internal)
    return "internal = true  # no noise and no charge, so the model must stay in the hospital";
  if (options.is_without_noise())
    return "noise_multiplier = 0  # a baseline without any privacy guarantee";
  return fmt::format(
      "epsilon = {}  # privacy budget of the whole run; the noise is derived from it",
      options.epsilon.toml());
}

/// A model that was trained to write facts as JSON would first have to unlearn that.
bool writes_json_facts(const std::string& model) {
  const auto record = federation::read_adapter_record(model);
  if (!record || !*record) return is_toy_extractor(model);
  const task::TaskConfig& task = (*record)->task;
  return type_of(task).has_key("answer") && task.answer == task::AnswerFormat::json;
}

/// Returns [task] without the keys that `settings` will add; empty where there is no task.
std::string task_section(const DraftOptions& options, const std::vector<NotesSource>& sources) {
  namespace rows = federation::settings;
  if (!options.task.is_declared()) return {};
  task::TaskConfig task = options.task, unset;
  task.terms = task.names = task.answer_values = {};
  if (task.writes_answers()) {
    if (options.start.empty()) {
      task.reading = task::newest_reading;
      task.decoding.loop_guard = true;
    }
    if (task::names_only_columns(options.setting("task.template"))) task.input.clear();
  }
  if (!task.labels.empty()) task.case_field = sources.empty() ? "note" : sources.front().case_field;
  const auto written = federation::settings_of(task), defaults = federation::settings_of(unset);
  std::string text = "\n[task]\n";
  for (std::size_t i = 0; i < written.size(); ++i) {
    const rows::Row& row = written[i];
    const std::string value = rows::value_text(row.field);
    if (value == rows::value_text(defaults[i].field)) continue;
    if (!options.setting(std::string{"task."} + row.key).empty()) continue;
    const bool is_list = std::holds_alternative<rows::Values>(row.field);
    const bool is_bare = is_list || std::holds_alternative<rows::Whole>(row.field) ||
                         std::holds_alternative<rows::Real>(row.field) ||
                         std::holds_alternative<rows::Flag>(row.field);
    text += fmt::format("{} = {}{}\n", row.key, is_bare ? value : toml_string(value),
                        is_list && !options.is_internal
                            ? "  # public: every party and the adapter get this list"
                            : "");
  }
  const bool is_open = options.setting("task.answer").empty() && options.start.empty();
  if (type_of(task).has_key("answer") && is_open && writes_json_facts(options.model)) {
    text += "answer = \"json\"  # the model has already learned this format\n";
  }
  if (type_of(task).has_key("structure") && options.setting("task.structure").empty() &&
      options.start.empty() && model::is_encoder(options.model)) {
    text += fmt::format(
        "structure = {}  # the version of the rules for sentences, headings and terms\n",
        task::newest_structure);
  }
  for (const auto& [key, list] :
       {std::pair{"names", options.task.names}, std::pair{"terms", options.task.terms},
        std::pair{"answer_values", options.task.answer_values}}) {
    if (list->empty()) continue;
    text += fmt::format("{} = [  # public: every party and the adapter get this list\n", key);
    for (const std::string& entry : *list) text += toml_string(entry) + ",\n";
    text += "]\n";
  }
  return text;
}

std::string weight_scale_line(const DraftOptions& options) {
  if (!options.measures_weights) return {};
  const std::optional<double> scale = measure_weight_scale(options.model);
  if (!scale || !options.setting("model.weight_scale").empty()) return {};
  std::string text =
      fmt::format("weight_scale = {}  # measured; the learning rate is fitted to it\n", *scale);
  std::vector<std::string> matrices = measure_matrix_scales(options.model, *scale);
  if (matrices.empty() || !options.setting("model.matrix_scales").empty()) return text;
  return text +
         fmt::format(
             "matrix_scales = {}  # the matrices that are far from it\n",
             value_text(federation::settings::Field{federation::settings::Values{&matrices}}));
}

std::string recipe_section(const DraftOptions& options) {
  std::string text = "\n[training]\n";
  if (options.setting("training.recipe").empty())
    text += "recipe = 8  # derives the steps, the batch size and the learning rate\n";
  if (options.setting("training.recipe") != "0" && options.setting("training.effort").empty()) {
    text +=
        fmt::format("effort = {}  # quick, standard or thorough\n", toml_string(options.effort));
  }
  return text;
}

std::string tokenizer_line(const DraftOptions& options) {
  if (!model::is_encoder(options.model) || !options.setting("model.tokenizer").empty()) return {};
  const std::string digest = model::tokenizer_digest(model::sample_model(options.model));
  if (digest.empty()) return {};
  return fmt::format("tokenizer = \"{}\"  # every copy of the model must give the same tokens\n",
                     digest);
}

}  // namespace

std::string draft_text(const DraftOptions& options, const std::vector<NotesSource>& sources,
                       const std::vector<HospitalName>& names) {
  const std::filesystem::path output{options.output};
  const auto folder = output.has_parent_path() ? output.parent_path() : std::filesystem::path{"."};
  const std::string name = options.setting("run.name").empty()
                               ? fmt::format("name = {}\n", toml_string(run_name_of_file(output)))
                               : "";
  const std::string rounds =
      options.rounds.is_open() ? "" : fmt::format("rounds = {}\n", options.rounds.toml());
  // A long list would hide the sections below it.
  const bool is_task_last = options.task.names->size() + options.task.terms->size() > 0;
  const std::string task = task_section(options, sources);
  std::string text = fmt::format(
      "# `hippocrypt plan {0}` shows the settings derived from these and the cost of the\n"
      "# training run; `hippocrypt config explain KEY` explains a setting.\n\n"
      "[run]\n"
      "{1}{5}\n"
      "[model]\n"
      "path = {2}\n"
      "{6}\n"
      "[privacy]\n"
      "{3}\n"
      "patients = {4}  # {7}upper bound on the patients per hospital\n",
      output.filename().string(), name, toml_string(model_from_folder(options.model, folder)),
      epsilon_line(options), options.patients.toml(), rounds,
      (options.model == model::no_encoder ? ""
                                          : weight_scale_line(options) + tokenizer_line(options)) +
          (is_task_last ? "" : task) + recipe_section(options),
      options.is_internal ? "" : "public ");
  const auto lacks_patients = [](const NotesSource& source) {
    return lower(source.fields.patient) == "none";
  };
  if (std::ranges::any_of(sources, lacks_patients) && options.setting("privacy.unit").empty()) {
    text += "unit = \"note\"  # the notes name no patients, so each note is protected on its own\n";
  }
  if (options.is_practice) {
    text += "ledger = \"run\"  # the notes are synthetic, so no privacy account is charged\n";
  }
  if (options.setting("encryption.oracle").empty() &&
      options.setting("encryption.backend").empty()) {
    text += fmt::format(
        "\n"
        "[encryption]\n"
        "oracle = {}  # the compute backend\n",
        toml_string(options.oracle));
  }
  if (model::is_encoder(options.model) && !options.oracle.starts_with("plain") &&
      options.setting("head.tokens").empty()) {
    text +=
        "# With a blind server, set head.tokens to a public upper bound on a hospital's tokens. "
        "It\n"
        "# cuts the traffic, and `hippocrypt plan` suggests a value.\n";
  }
  if (std::max(sources.size(), options.partition.hospitals) == 2 &&
      options.setting("secagg.enabled").empty()) {
    text +=
        "\n"
        "[secagg]\n"
        "enabled = false  # secure aggregation needs three hospitals; the aggregator sees each "
        "update\n";
  }
  for (std::size_t i = 0; i < sources.size(); ++i) {
    text += options.partition.is_asked() ? group_lines(options, sources[i], folder)
                                         : hospital_lines(names[i], sources[i], folder);
  }
  if (is_task_last) text += task;
  if (!options.start.empty()) {
    add_setting(text, "adapter.start=" + toml_string(from_folder(options.start, folder)));
  }
  if (options.plans_start()) {
    add_setting(text,
                "adapter.public_pairs=" + toml_string(from_folder(options.public_pairs, folder)) +
                    "  # are learned first, at no cost in privacy");
  }
  if (options.task.writes_answers() && !sources.empty() &&
      std::ranges::all_of(sources, lacks_patients) &&
      options.setting("training.notes_per_patient").empty()) {
    add_setting(text, "training.notes_per_patient=1  # each note is a privacy unit of its own");
  }
  if (!options.cohorts.empty()) add_setting(text, list_setting("privacy.cohorts", options.cohorts));
  if (type_of(options.task).has_free_answers && !options.setting("evaluation.epsilon").empty() &&
      options.setting("evaluation.content").empty())
    add_setting(text, "evaluation.content=true");
  for (auto setting = options.settings.begin(); setting != options.settings.end(); ++setting) {
    const std::string key = setting->substr(0, setting->find('=')) + '=';
    const auto sets_key = [&key](const std::string& later) { return later.starts_with(key); };
    if (std::none_of(setting + 1, options.settings.end(), sets_key)) add_setting(text, *setting);
  }
  if (!options.frozen_factor.empty()) {
    add_setting(text, list_setting(federation::frozen_factor_key, options.frozen_factor) +
                          "  # LoRA's factor A, measured on public text");
  }
  return text;
}

}  // namespace hippocrypt::app
