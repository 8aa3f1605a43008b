#include "app/drafting/start.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "app/planning/inherited_reading.hpp"
#include "app/records/runs/invocation.hpp"
#include "app/settings/run_lookup.hpp"
#include "base/file.hpp"
#include "base/text_table.hpp"
#include "base/utf8.hpp"
#include "federation/adapter/adapter_record.hpp"
#include "privacy/registry/registry_file.hpp"
#include "task/config/answer_form.hpp"
#include "task/config/label_changes.hpp"
#include "task/config/task_type.hpp"

namespace hippocrypt::app {
namespace {

/// Returns the folder of the run or adapter; it is empty without a start.
std::filesystem::path folder_of_start(const DraftOptions& options) {
  const std::string start =
      options.start.empty() ? options.setting("adapter.start") : options.start;
  if (start.empty()) return {};
  const auto run = find_run(start);
  const std::filesystem::path folder = run ? *run : std::filesystem::path{start};
  const auto parent = (folder / "").parent_path().parent_path();
  return !is_there(folder / "run.json") && is_there(parent / "run.json") ? parent : folder;
}

PrivacyKind privacy_kind(const DraftOptions& options) {
  if (options.is_internal) return PrivacyKind::internal;
  if (options.is_without_noise()) return PrivacyKind::other;
  return options.charges_account() ? PrivacyKind::account : PrivacyKind::practice;
}

/// Returns the hospitals that the options or the notes' marks name.
std::vector<std::string> named_hospitals(const DraftOptions& options) {
  if (!options.hospitals.empty()) return options.hospitals;
  std::vector<std::string> names;
  for (const std::string& path : options.notes) {
    const auto marker = privacy::NotesMarker::read(path);
    if (marker && *marker) names.push_back((*marker)->hospital);
  }
  return names;
}

/// Reads the new notes as the start read those of the same hospitals, if it read all of them alike.
void inherit_own_reading(const std::filesystem::path& run, std::vector<std::string> own,
                         DraftOptions& options, const Dialogue& user,
                         std::vector<std::string>& kept) {
  const std::vector<std::string> named = named_hospitals(options);
  if (std::ranges::find_first_of(own, named) != own.end())
    std::erase_if(own, [&named](const auto& name) { return std::ranges::count(named, name) == 0; });
  auto config = config_with_notes_of(run);
  if (!config || own.size() != options.notes.size()) return;
  auto& earlier = config->hospitals;
  std::erase_if(earlier,
                [&own](const auto& one) { return std::ranges::count(own, one.name) == 0; });
  const auto is_other = [&earlier](const federation::HospitalConfig& one) {
    return one.notes.empty() ||
           notes_value({"", one.note_fields}) != notes_value({"", earlier.front().note_fields});
  };
  if (earlier.empty()) return;
  for (federation::HospitalConfig& one : earlier) {  // No other hospital has its held-out files.
    if (own.size() > 1) one.note_fields.validation_file = one.note_fields.test_file = "";
  }
  if (std::ranges::any_of(earlier, is_other)) {
    if (earlier.front().notes.empty()) return;
    return user.note(
        Notice::warning("reading_dropped",
                        "the start's hospitals had different options for reading their notes, "
                        "so none is inherited; give those that are still needed again"));
  }
  const NotesSource before{earlier.front().notes.string(), earlier.front().note_fields};
  NotesSource next{options.notes.front(), options.fields};
  user.note_all(inherit_reading(before, next));
  options.fields = next.fields;
  if (own.size() > 1 || !options.hospitals.empty()) return;
  options.hospitals = own;
  kept.push_back("--hospital " + own.front());
}

/// A study may have derived its bound on patients from a count.
void add_counted_patients(const std::filesystem::path& run, SettingTexts& settings) {
  if (settings.contains("privacy.patients")) return;
  const auto config = config_with_notes_of(run);
  if (config && config->privacy.patients > 0)
    settings["privacy.patients"] = std::to_string(config->privacy.patients);
}

/// Takes the settings that have flags out of `settings`, and gives them to the flags left open.
void inherit_flags(SettingTexts& settings, DraftOptions& options, std::vector<std::string>& kept) {
  // Returns the start's value, which is empty if it has none.
  const auto take = [&](const char* key, const char* flag, bool is_open) {
    const auto setting = settings.extract(key);
    std::string value = setting.empty() ? "" : unquoted_setting(setting.mapped());
    if (is_open && !setting.empty()) kept.push_back(fmt::format("{} {}", flag, value));
    return value;
  };
  const auto take_number = [&](const char* key, const char* flag, DraftNumber& number) {
    std::string value = take(key, flag, number.is_open());
    if (number.is_open()) number = DraftNumber{std::move(value)};
  };
  const auto take_or_differ = [&](const char* key, const char* flag, std::string& word) {
    const std::string value = take(key, flag, word.empty());
    if (word.empty()) word = value;
    return !value.empty() && word != value;
  };
  take_number("privacy.epsilon", "--epsilon", options.epsilon);
  // An internal run counts its patients itself.
  if (options.is_internal) settings.erase("privacy.patients");
  take_number("privacy.patients", "--patients", options.patients);
  // Another effort means other rounds, and another backend has other settings.
  if (take_or_differ("training.effort", "--effort", options.effort)) settings.erase("run.rounds");
  take_number("run.rounds", "--rounds", options.rounds);
  if (take_or_differ("encryption.oracle", "--backend", options.oracle))
    std::erase_if(settings, [](const auto& one) { return one.first.starts_with("encryption."); });
  if (!options.cohorts.empty()) settings.erase("privacy.cohorts");
}

}  // namespace

void inherit_model(DraftOptions& options, const Dialogue& user) {
  const std::filesystem::path start = folder_of_start(options);
  if (!options.model.empty() || start.empty()) return;
  const auto record = federation::read_adapter_record(start);
  if (!record || !*record || !(*record)->task.uses_encoder) return;
  const std::string& path = (*record)->base_path;
  options.model = !path.empty() && is_there(path) ? path : (*record)->base_name;
  if (!options.model.empty())
    user.note(Notice::info("start_kept", "the base model is the start's: " + options.model));
}

Inheritance inherit_settings(DraftOptions& options, const Dialogue& user) {
  Inheritance inheritance;
  const std::filesystem::path run = folder_of_start(options);
  if (run.empty() || options.is_study) return inheritance;
  for (const std::string& setting : options.settings)
    inheritance.given.insert(setting.substr(0, setting.find('=')));
  if (inheritance.given.contains("encryption.backend"))
    inheritance.given.insert("encryption.oracle");
  std::erase_if(options.settings, [](const auto& one) { return one.find('=') == one.size() - 1; });
  const auto start = StartSettings::of_run(run);
  if (!start) return inheritance;
  const PrivacyKind kind = privacy_kind(options);
  const std::vector<std::string> named = named_hospitals(options);
  const Continuation continuation = start->continued_by(kind, options.notes.size(), named);
  inheritance.is_same_kind = continuation.is_same_kind;
  std::vector<std::string> kept;
  // A hospital's own model reads its notes as its private one does.
  const bool is_own_model = kind == PrivacyKind::internal &&
                            start->continued_by(PrivacyKind::account, 1, named).is_same_kind;
  if (continuation.is_same_kind || is_own_model)
    inherit_own_reading(run, start->hospitals, options, user, kept);
  SettingTexts settings = inheritable_settings(start->file, continuation);
  std::erase_if(settings, [&](const auto& one) { return inheritance.given.contains(one.first); });
  if (continuation.is_same_kind && !options.is_internal) add_counted_patients(run, settings);
  inherit_flags(settings, options, kept);
  for (const auto& [key, value] : settings) {
    if (key.starts_with("hospital.")) {
      inheritance.of_hospitals.emplace(key, value);
    } else {
      options.settings.push_back(key + '=' + value);
    }
    kept.push_back(fmt::format("{}={}", key, shown(value, 60)));
    inheritance.has_settings = true;
  }
  if (!kept.empty())
    user.note(Notice::info("start_kept", fmt::format("as in the start: {}", fmt::join(kept, " "))));
  return inheritance;
}

void inherit_hospital_settings(const Inheritance& inheritance, std::vector<HospitalName>& names) {
  for (HospitalName& hospital : names) {
    for (const auto& [setting, value] : inheritance.of_hospitals) {
      const std::string key = setting.substr(setting.rfind('.') + 1);
      if (setting == fmt::format("hospital.{}.{}", hospital.name, key) &&
          (key != "title" || hospital.title.empty()))
        hospital.lines.push_back(fmt::format("{} = {}", key, value));
    }
  }
}

void inherit_fields(const DraftOptions& options, const Inheritance& inheritance,
                    task::TaskConfig& given) {
  if (given != task::TaskConfig{} || !options.fields.label.empty()) return;
  const task::TaskConfig of_start = task_of_start(options);
  given.fields = of_start.fields;
  given.multi_label_fields = of_start.multi_label_fields;
  if (!inheritance.is_same_kind || of_start.terms->empty() ||
      inheritance.given.contains("task.terms"))
    return;
  given.type = of_start.type;
  given.kinds = of_start.kinds;
  given.terms = of_start.terms;
}

void inherit_study_task(DraftOptions& options) {
  const task::TaskConfig of_start = task_of_start(options);
  const task::TaskConfig given = options.given_task(options.task_type);
  const std::string type = task::implied_type(given);
  if (!of_start.is_declared() || options.task_type == "none") return;
  if (!type.empty() && type != of_start.type) return;
  options.task_type = of_start.type;
  task::TaskConfig& task = options.task;
  if (given.kinds.empty()) task.kinds = of_start.kinds;
  if (given.labels.empty() && given.fields.empty()) {
    task.labels = of_start.labels;
    task.label_names = of_start.label_names;
    task.fields = of_start.fields;
    task.multi_label_fields = of_start.multi_label_fields;
    task.multi_label |= of_start.multi_label;
  }
  // The name of a single column is only a record of the start's own table.
  if (task.answer_column.empty() && !task::composed_columns(of_start.answer_column).empty())
    task.answer_column = of_start.answer_column;
  inherit_mention_details(of_start, task);
}

void inherit_mention_details(const task::TaskConfig& of_start, task::TaskConfig& given) {
  if (given.assertions.empty() && (!given.is_declared() || type_of(given).has_key("assertions")))
    given.assertions = of_start.assertions;
  if (given.links.empty() && (given.kinds.empty() || given.kinds == of_start.kinds) &&
      (!given.is_declared() || type_of(given).has_key("links")))
    given.links = of_start.links;
}

void inherit_labels(const task::TaskConfig& of_start, task::TaskConfig& task,
                    const Dialogue& user) {
  const std::vector<std::string> gained = keep_labels_of_start(of_start, task);
  if (gained.empty()) return;
  user.note(Notice::info(
      "start_kept", fmt::format("the labels keep the start's {}, which these notes have too rarely "
                                "or never; --labels gives another list",
                                shown(word_list(gained, "and"), 300))));
}

Result<Draft> inherit_task_settings(DraftOptions& options, const Inheritance& inheritance,
                                    Draft draft, const Redraft& redraft, const Dialogue& user) {
  const federation::FederationConfig& config = draft.config;
  const std::vector<SettingChange> changes = task_changes(task_of_start(options), config.task);
  if (changes.empty()) return draft;
  const auto start = StartSettings::of_run(folder_of_start(options));
  std::vector<std::string> kept;
  for (const SettingChange& change : changes) {
    if (draft.document.find(change.key) != nullptr || inheritance.given.contains(change.key))
      continue;
    // What the start has derived is derived again, since the settings behind it may have changed.
    const bool is_derived =
        std::ranges::count(config.derived, change.key, &federation::DerivedSetting::key) > 0;
    if (is_derived && (!start || start->file.find(change.key) == nullptr)) continue;
    options.settings.push_back(change.key + '=' + change.before);
    if (redraft()) {
      kept.push_back(shown(options.settings.back(), 100));
    } else {
      options.settings.pop_back();
    }
  }
  if (!kept.empty()) {
    user.note(Notice::info("start_kept",
                           fmt::format("as in the start's task: {}", fmt::join(kept, " "))));
  }
  return redraft();
}

}  // namespace hippocrypt::app
