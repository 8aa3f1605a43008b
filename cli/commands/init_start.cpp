#include "cli/commands/init_start.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "app/planning/inherited_reading.hpp"
#include "app/records/runs/invocation.hpp"
#include "app/settings/run_lookup.hpp"
#include "base/file.hpp"
#include "base/text_table.hpp"
#include "base/utf8.hpp"
#include "cli/support/notices.hpp"
#include "federation/adapter/adapter_record.hpp"
#include "privacy/registry/registry_file.hpp"
#include "task/config/label_changes.hpp"
#include "task/config/task_type.hpp"

namespace hippocrypt::cli {
namespace {

/// Returns the folder of the run or adapter; it is empty without a start.
std::filesystem::path folder_of_start(const app::StudyAnswers& answers) {
  const std::string start =
      answers.start.empty() ? answers.setting("adapter.start") : answers.start;
  if (start.empty()) return {};
  const auto run = app::find_run(start);
  const std::filesystem::path folder = run ? *run : std::filesystem::path{start};
  const auto parent = (folder / "").parent_path().parent_path();
  return !is_there(folder / "run.json") && is_there(parent / "run.json") ? parent : folder;
}

app::PrivacyKind kind_of_answers(const app::StudyAnswers& answers) {
  if (answers.is_internal) return app::PrivacyKind::internal;
  if (answers.is_without_noise()) return app::PrivacyKind::other;
  return answers.charges_account() ? app::PrivacyKind::account : app::PrivacyKind::practice;
}

/// Returns the hospitals that the flags or the notes' marks name.
std::vector<std::string> named_hospitals(const ContinuedFlags& flags) {
  if (!flags.hospitals.empty()) return flags.hospitals;
  std::vector<std::string> names;
  for (const std::string& path : flags.notes) {
    const auto marker = privacy::NotesMarker::read(path);
    if (marker && *marker) names.push_back((*marker)->hospital);
  }
  return names;
}

/// Reads the new notes as the start read those of the same hospitals, if it read all of them alike.
void inherit_own_reading(const std::filesystem::path& run, std::vector<std::string> own,
                         const ContinuedFlags& flags, std::vector<std::string>& kept) {
  const std::vector<std::string> named = named_hospitals(flags);
  if (std::ranges::find_first_of(own, named) != own.end())
    std::erase_if(own, [&named](const auto& name) { return std::ranges::count(named, name) == 0; });
  auto config = app::config_with_notes_of(run);
  if (!config || own.size() != flags.notes.size()) return;
  auto& earlier = config->hospitals;
  std::erase_if(earlier,
                [&own](const auto& one) { return std::ranges::count(own, one.name) == 0; });
  const auto is_other = [&earlier](const federation::HospitalConfig& one) {
    return one.notes.empty() || app::notes_value({"", one.note_fields}) !=
                                    app::notes_value({"", earlier.front().note_fields});
  };
  if (earlier.empty()) return;
  if (std::ranges::any_of(earlier, is_other)) {
    if (earlier.front().notes.empty()) return;
    return print_notice(
        Notice::warning("reading_dropped",
                        "the start's hospitals had different options for reading their notes, "
                        "so none is inherited; give those that are still needed again"));
  }
  app::NotesSource next{flags.notes.front(), flags.fields};
  print_notices(
      app::inherit_reading({earlier.front().notes.string(), earlier.front().note_fields}, next));
  flags.fields = next.fields;
  if (own.size() > 1 || !flags.hospitals.empty()) return;
  flags.hospitals = own;
  kept.push_back("--hospital " + own.front());
}

/// A study may have derived its bound on patients from a count.
void add_counted_patients(const std::filesystem::path& run, app::SettingTexts& settings) {
  if (settings.contains("privacy.patients")) return;
  const auto config = app::config_with_notes_of(run);
  if (config && config->privacy.patients > 0)
    settings["privacy.patients"] = std::to_string(config->privacy.patients);
}

/// Takes the settings that have flags out of `settings`, and gives them to the flags left open.
void inherit_flags(app::SettingTexts& settings, const ContinuedFlags& flags,
                   app::StudyAnswers& answers, std::vector<std::string>& kept) {
  const auto take = [&](const char* key, const char* flag, bool is_given, std::string& answer) {
    const auto setting = settings.extract(key);
    if (setting.empty()) return false;
    app::StudyAnswers parsed;
    parsed.settings = {setting.key() + '=' + setting.mapped()};
    if (is_given) return answer != parsed.setting(key);
    answer = parsed.setting(key);
    kept.push_back(fmt::format("{} {}", flag, answer));
    return false;
  };
  take("privacy.epsilon", "--epsilon", !answers.epsilon.empty(), answers.epsilon);
  // An internal run counts its patients itself.
  if (answers.is_internal) settings.erase("privacy.patients");
  take("privacy.patients", "--patients", !answers.patients.empty(), answers.patients);
  // Another effort means other rounds, and another backend has other settings.
  if (take("training.effort", "--effort", flags.has_effort, answers.effort))
    settings.erase("run.rounds");
  take("run.rounds", "--rounds", !answers.rounds.empty(), answers.rounds);
  if (take("encryption.oracle", "--backend", flags.has_backend, answers.oracle))
    std::erase_if(settings, [](const auto& one) { return one.first.starts_with("encryption."); });
  if (!answers.cohorts.empty()) settings.erase("privacy.cohorts");
}

}  // namespace

void inherit_model(app::StudyAnswers& answers) {
  const std::filesystem::path start = folder_of_start(answers);
  if (!answers.model.empty() || start.empty()) return;
  const auto record = federation::read_adapter_record(start);
  if (!record || !*record || !(*record)->task.uses_encoder) return;
  const std::string& path = (*record)->base_path;
  answers.model = !path.empty() && is_there(path) ? path : (*record)->base_name;
  if (!answers.model.empty())
    print_notice(Notice::info("start_kept", "the base model is the start's: " + answers.model));
}

Inheritance inherit_settings(app::StudyAnswers& answers, const ContinuedFlags& flags) {
  Inheritance inheritance;
  const std::filesystem::path run = folder_of_start(answers);
  if (run.empty()) return inheritance;
  for (const std::string& setting : answers.settings)
    inheritance.given.insert(setting.substr(0, setting.find('=')));
  if (inheritance.given.contains("encryption.backend"))
    inheritance.given.insert("encryption.oracle");
  std::erase_if(answers.settings, [](const auto& one) { return one.find('=') == one.size() - 1; });
  const auto start = app::StartSettings::of_run(run);
  if (!start) return inheritance;
  const app::PrivacyKind kind = kind_of_answers(answers);
  const std::vector<std::string> named = named_hospitals(flags);
  const app::Continuation continuation = start->continued_by(kind, flags.notes.size(), named);
  inheritance.is_same_kind = continuation.is_same_kind;
  std::vector<std::string> kept;
  // A hospital's own model reads its notes as its private one does.
  const bool is_own_model = kind == app::PrivacyKind::internal &&
                            start->continued_by(app::PrivacyKind::account, 1, named).is_same_kind;
  if (continuation.is_same_kind || is_own_model)
    inherit_own_reading(run, start->hospitals, flags, kept);
  app::SettingTexts settings = inheritable_settings(start->file, continuation);
  std::erase_if(settings, [&](const auto& one) { return inheritance.given.contains(one.first); });
  if (continuation.is_same_kind && !answers.is_internal) add_counted_patients(run, settings);
  inherit_flags(settings, flags, answers, kept);
  for (const auto& [key, value] : settings) {
    if (key.starts_with("hospital.")) {
      inheritance.of_hospitals.emplace(key, value);
    } else {
      answers.settings.push_back(key + '=' + value);
    }
    kept.push_back(fmt::format("{}={}", key, shown(value, 60)));
    inheritance.has_settings = true;
  }
  if (!kept.empty())
    print_notice(
        Notice::info("start_kept", fmt::format("as in the start: {}", fmt::join(kept, " "))));
  return inheritance;
}

void inherit_hospital_settings(const Inheritance& inheritance,
                               std::vector<app::HospitalName>& names) {
  for (app::HospitalName& hospital : names) {
    for (const auto& [setting, value] : inheritance.of_hospitals) {
      const std::string key = setting.substr(setting.rfind('.') + 1);
      if (setting == fmt::format("hospital.{}.{}", hospital.name, key) &&
          (key != "title" || hospital.title.empty()))
        hospital.lines.push_back(fmt::format("{} = {}", key, value));
    }
  }
}

void inherit_fields(const app::StudyAnswers& answers, const Inheritance& inheritance,
                    const notes::ReadOptions& fields, task::TaskConfig& given) {
  if (given != task::TaskConfig{} || !fields.label.empty()) return;
  const task::TaskConfig of_start = task_of_start(answers);
  given.fields = of_start.fields;
  given.multi_label_fields = of_start.multi_label_fields;
  if (!inheritance.is_same_kind || of_start.terms->empty() ||
      inheritance.given.contains("task.terms"))
    return;
  given.type = of_start.type;
  given.kinds = of_start.kinds;
  given.terms = of_start.terms;
}

void inherit_mention_details(const task::TaskConfig& of_start, task::TaskConfig& given) {
  if (given.assertions.empty() && (!given.is_declared() || type_of(given).has_key("assertions")))
    given.assertions = of_start.assertions;
  if (given.links.empty() && (given.kinds.empty() || given.kinds == of_start.kinds) &&
      (!given.is_declared() || type_of(given).has_key("links")))
    given.links = of_start.links;
}

void inherit_labels(const task::TaskConfig& of_start, task::TaskConfig& task) {
  const std::vector<std::string> gained = keep_labels_of_start(of_start, task);
  if (gained.empty()) return;
  print_notice(Notice::info(
      "start_kept", fmt::format("the labels keep the start's {}, which these notes have too rarely "
                                "or never; --labels gives another list",
                                shown(word_list(gained, "and"), 300))));
}

Result<federation::FederationConfig> inherit_task_settings(
    app::StudyAnswers& answers, const Inheritance& inheritance, federation::FederationConfig config,
    const std::function<Result<federation::FederationConfig>()>& write) {
  const std::vector<app::SettingChange> changes =
      app::task_changes(task_of_start(answers), config.task);
  if (changes.empty()) return config;
  HIPPOCRYPT_TRY(const app::Document file, app::Document::load(answers.output, {}));
  const auto start = app::StartSettings::of_run(folder_of_start(answers));
  std::vector<std::string> kept;
  for (const app::SettingChange& change : changes) {
    if (file.find(change.key) != nullptr || inheritance.given.contains(change.key)) continue;
    // What the start has derived is derived again, since the settings behind it may have changed.
    const bool is_derived =
        std::ranges::count(config.derived, change.key, &federation::DerivedSetting::key) > 0;
    if (is_derived && (!start || start->file.find(change.key) == nullptr)) continue;
    answers.settings.push_back(change.key + '=' + change.before);
    if (write()) {
      kept.push_back(shown(answers.settings.back(), 100));
    } else {
      answers.settings.pop_back();
    }
  }
  if (!kept.empty()) {
    print_notice(Notice::info("start_kept",
                              fmt::format("as in the start's task: {}", fmt::join(kept, " "))));
  }
  return write();
}

void report_changes_from_start(const app::StudyAnswers& answers,
                               const federation::FederationConfig& config) {
  if (config.adapter.start.empty()) return;
  if (const auto file = app::Document::load(answers.output, {}))
    print_notices(app::changes_from_start(*file, config));
}

}  // namespace hippocrypt::cli
