#include "app/compare/own_model.hpp"

#include <fmt/format.h>

#include "app/inference/scoring/evaluation.hpp"
#include "app/inference/scoring/starting_model.hpp"
#include "app/planning/notes_source.hpp"
#include "app/planning/public_start.hpp"
#include "app/records/runs/invocation.hpp"
#include "app/records/runs/trained_notes.hpp"
#include "app/settings/factor_file.hpp"
#include "app/settings/run_lookup.hpp"
#include "app/settings/shared_settings.hpp"
#include "base/file.hpp"
#include "base/text_table.hpp"
#include "clinical/classification/cases.hpp"
#include "federation/adapter/adapter_statement.hpp"
#include "federation/client/data/run_notes.hpp"
#include "federation/common/settings/tables.hpp"
#include "model/files/hub_cache.hpp"
#include "task/notes/bootstrap.hpp"
#include "task/notes/reading/pair_notices.hpp"
#include "task/task.hpp"

namespace hippocrypt::app::compare {
namespace {

using federation::FederationConfig;
using federation::HospitalConfig;

Result<HospitalConfig> hospital_with_notes(const FederationConfig& study, const std::string& name) {
  std::vector<HospitalConfig> here = study.hospitals;
  std::erase_if(
      here, [](const HospitalConfig& one) { return one.notes.empty() || !one.deal.pool.empty(); });
  std::vector<std::string> names;
  for (const HospitalConfig& one : here) {
    if (one.name == name || (name.empty() && here.size() == 1)) return one;
    names.push_back(one.name);
  }
  return Error{Errc::invalid_config,
               names.empty() ? "no hospital of this run has a file of notes here; run the command "
                               "in the hospital's folder"
                             : "choose the hospital with --hospital: " + word_list(names, "or")};
}

/// Returns the study's model, task and ways of reading notes, and leaves all else to the recipe.
Result<toml::table> internal_settings(const std::filesystem::path& study_run,
                                      const FederationConfig& study, const HospitalConfig& hospital,
                                      std::size_t patients) {
  HIPPOCRYPT_TRY(const WrittenSettings written, written_settings_of(study_run));
  const WrittenFile& file = written.federation;
  HIPPOCRYPT_TRY(const Document shared, Document::parse(file.text, file.path, file.overrides));
  const auto absolute = [](const std::filesystem::path& path) {
    return is_there(path) ? std::filesystem::absolute(path).string() : path.string();
  };
  NotesSource source{absolute(hospital.notes), hospital.note_fields};
  for (const auto option : notes::file_options)
    source.fields.*option = absolute(source.fields.*option);
  std::vector<std::string> given{
      "model.path=" + toml_string(absolute(study.model.path)), "training.effort=standard",
      "privacy.internal=true",
      fmt::format("privacy.patients={}", std::max<std::size_t>(patients, 1)),
      "encryption.oracle=plain-int8"};
  if (!study.privacy.ledger_home.empty())
    given.push_back("privacy.ledger_home=" + toml_string(absolute(study.privacy.ledger_home)));
  HIPPOCRYPT_TRY(const Document own,
                 Document::parse(fmt::format("[[hospital]]\nname = {}\nnotes = {}\n",
                                             toml_string(hospital.name), notes_value(source)),
                                 study_run / "own.toml", given));
  toml::table settings = own.root();
  if (const toml::node* task = shared.find("task")) settings.insert("task", *task);
  // The study may have taken its rules and its prompt from its start.
  if (type_of(study.task).has_key("matching"))
    settings["task"].as_table()->insert("matching", std::int64_t{study.task.matching});
  for (const auto& [key, value] : prompt_settings(study.task))
    settings["task"].as_table()->insert_or_assign(key, value);
  if (const toml::node* engine = shared.find("engine")) settings.insert("engine", *engine);
  if (written.site) {
    HIPPOCRYPT_TRY(const Document site, Document::parse(written.site->text, written.site->path,
                                                        written.site->overrides));
    if (const toml::node* engine = site.find("engine")) settings.insert("engine", *engine);
  }
  for (const auto& [section, key] : {std::pair{"privacy", "unit"},
                                     {"privacy", "deidentify"},
                                     {"training", "max_note_tokens"},
                                     {"training", "max_patient_tokens"}}) {
    if (const toml::node* value = shared.root()[section][key].node())
      settings[section].as_table()->insert(key, *value);
  }
  return settings;
}

/// Tells a new run what a study of an earlier release took for granted.
void state_earlier_choices(const notes::NoteFileReport& report, notes::ReadOptions& options) {
  if (report.encoding != "UTF-8") options.encoding = report.encoding;
  if (report.count_of(notes::unsettled_answers.key) > 0) options.uncoded = "unknown";
}

/// A new run would hold out other patients than a study under the first reading rules did.
Status check_reads_as_new_run(const std::filesystem::path& study_run, FederationConfig study) {
  restore_reading(study_run, study);
  const auto has_first_rules = [](const auto& one) { return one.note_fields.has_first_rules(); };
  if (std::ranges::none_of(study.hospitals, has_first_rules)) return {};
  return Error{Errc::unsupported,
               "the study read its notes by earlier rules, so its model may have trained on "
               "patients that are now held out; write a configuration with `hippocrypt init "
               "--internal --start RUN` instead"};
}

/// A study that learned from a list of terms may have no annotations to compare models on.
bool has_heldout_answers(const task::TaskConfig& asked, const notes::NoteFile& file) {
  const auto is_scored = [&asked](const notes::Note& note) {
    return note.split == notes::Split::heldout && task::task_of(asked).has_answer(note, asked);
  };
  return task_measure_name(asked) != nullptr && std::ranges::any_of(file.notes, is_scored);
}

/// Returns whether the study began with an adapter that no hospital's patients have trained.
bool has_free_start(const FederationConfig& study) {
  if (study.adapter.start.empty()) return false;
  const auto statement = federation::read_statement(study.adapter.start);
  return statement && statement->runs.empty();
}

ComparedModel compared_with(const char* name, const std::filesystem::path& run,
                            const task::TaskMeasure& score, const task::TaskMeasure& own) {
  const auto [low, high] = gain_interval(own, score);
  return {name,       run_name_of(run),        score.value, score.low,
          score.high, own.value - score.value, low,         high};
}

}  // namespace

Result<OwnModelFiles> write_own_model_files(const std::filesystem::path& study_run,
                                            const std::string& hospital) {
  HIPPOCRYPT_TRY(const auto adapter, find_adapter({}, study_run.string()));
  HIPPOCRYPT_TRY(const FederationConfig study, config_with_notes_of(study_run));
  HIPPOCRYPT_TRY(HospitalConfig own, hospital_with_notes(study, hospital));
  HIPPOCRYPT_TRY_VOID(check_reads_as_new_run(study_run, study));
  notes::ReadOptions reading = own.note_fields;
  reading.needs_patients = study.privacy.unit == privacy::PrivacyUnit::patient;
  HIPPOCRYPT_TRY(const notes::NoteFile notes, notes::read_notes(own.notes, reading));
  if (reading.is_of_earlier_run) state_earlier_choices(notes.report, own.note_fields);
  HIPPOCRYPT_TRY(toml::table settings,
                 internal_settings(study_run, study, own, notes.report.train_patients));
  const auto write = [&](const char* role) -> Result<std::filesystem::path> {
    const bool is_named = !hospital.empty();
    const std::string name =
        fmt::format("{}-{}{}", study.run.name, is_named ? own.name + '-' : "", role);
    settings.insert_or_assign("run", toml::table{{"name", name}});
    auto file = study_run / "internal" / (name + ".toml");
    HIPPOCRYPT_TRY_VOID(write_config_text(file, toml_file_text(settings)));
    return file;
  };
  const auto start_from = [&settings](const std::filesystem::path& start) {
    settings.insert_or_assign("adapter",
                              toml::table{{"start", std::filesystem::absolute(start).string()}});
  };
  OwnModelFiles files;
  if (has_heldout_answers(study.task, notes)) {
    if (has_free_start(study)) start_from(study.adapter.start);
    HIPPOCRYPT_TRY(files.alone, write("alone"));
  }
  start_from(adapter);
  HIPPOCRYPT_TRY(files.own, write("own"));
  return files;
}

Result<task::TaskMeasure> measure_adapter(const FederationConfig& config,
                                          const std::filesystem::path& adapter,
                                          std::span<const notes::Note> notes,
                                          ProgressListener& progress,
                                          const std::atomic<bool>& stop) {
  HIPPOCRYPT_TRY(const std::shared_ptr<ModelSession> session,
                 ModelSession::of_run(config, adapter, stop));
  return task_measure(session, config.task, notes, progress, stop);
}

Result<OwnModelComparison> compare_own_model(const std::filesystem::path& study_run,
                                             const std::filesystem::path& alone_run,
                                             const std::filesystem::path& own_run,
                                             ProgressListener& progress,
                                             const std::atomic<bool>& stop) {
  // The task of the run without the study has only what this hospital's file lists.
  HIPPOCRYPT_TRY(const FederationConfig config, config_of_run(alone_run, {}));
  HIPPOCRYPT_TRY(const auto heldout, federation::RunNotes{config}.heldout(0));
  std::vector<task::TaskMeasure> scores;
  std::vector adapters{study_run / "adapter", alone_run / "adapter", own_run / "adapter"};
  const std::filesystem::path start = start_of_run(alone_run, config).adapter;
  const bool has_start = !config.adapter.start.empty();
  if (has_start ? !start.empty() : config.task.matches_names()) adapters.push_back(start);
  progress.begin(fmt::format("comparing {} models", adapters.size()),
                 adapters.size() * task::case_documents(heldout, config.task).size());
  for (const std::filesystem::path& adapter : adapters) {
    HIPPOCRYPT_TRY(scores.emplace_back(),
                   measure_adapter(config, adapter, heldout, progress, stop));
  }
  const task::TaskMeasure& own = scores[2];
  progress.end(fmt::format("{} held-out notes", own.notes));
  OwnModelComparison result{
      own.name,
      own.notes,
      own.patients,
      {compared_with("study", study_run, scores[0], own),
       compared_with("alone", alone_run, scores[1], own), compared_with("own", own_run, own, own)}};
  if (scores.size() > result.models.size())
    result.free = compared_with(has_start ? "start" : "names", alone_run, scores.back(), own);
  HIPPOCRYPT_TRY_VOID(save_own_model(own_run, result));
  return result;
}

}  // namespace hippocrypt::app::compare
