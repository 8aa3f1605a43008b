#include "cli/commands/init_start.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "app/planning/inherited_reading.hpp"
#include "base/file.hpp"
#include "base/text_table.hpp"
#include "base/utf8.hpp"
#include "cli/support/notices.hpp"
#include "federation/adapter/adapter_record.hpp"
#include "federation/common/run_record.hpp"
#include "privacy/registry/registry_file.hpp"
#include "records/runs/invocation.hpp"
#include "settings/run_lookup.hpp"
#include "task/config/label_changes.hpp"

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

/// Returns the only hospital whose ledger the run keeps here, if the notes may be that hospital's.
std::string own_hospital_of(const std::filesystem::path& run, const app::NotesSource& notes,
                            const std::vector<std::string>& named) {
  auto record = federation::load_run_record(run);
  if (!record || !federation::is_private(*record)) return {};
  std::erase_if(record->hospitals, [&named](const federation::HospitalRecord& one) {
    return one.ledger.empty() || (!named.empty() && one.name != named.front());
  });
  if (record->hospitals.size() != 1) return {};
  const auto marker = privacy::NotesMarker::read(notes.path);
  const std::string& name = record->hospitals.front().name;
  return marker && *marker && (*marker)->hospital != name ? "" : name;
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

void inherit_own_run(app::StudyAnswers& answers, bool has_effort, app::NotesSource& notes,
                     std::vector<std::string>& hospitals) {
  const std::filesystem::path run = folder_of_start(answers);
  const std::string name = run.empty() ? "" : own_hospital_of(run, notes, hospitals);
  if (name.empty()) return;
  const auto config = app::config_with_notes_of(run);
  if (!config) return;
  const auto own = std::ranges::find(config->hospitals, name, &federation::HospitalConfig::name);
  const bool was_practice = config->privacy.ledger == federation::LedgerPlace::run;
  if (own == config->hospitals.end() || own->notes.empty() || was_practice != answers.is_practice)
    return;
  print_notices(app::inherit_reading({own->notes.string(), own->note_fields}, notes));
  std::vector<std::string> kept;
  const auto keep = [&kept](const char* flag, std::string& answer, std::string value) {
    answer = std::move(value);
    kept.push_back(fmt::format("{} {}", flag, answer));
  };
  if (hospitals.empty()) keep("--hospital", hospitals.emplace_back(), name);
  if (!answers.is_internal) {
    const federation::PrivacyConfig& before = config->privacy;
    if (answers.epsilon.empty() && before.epsilon > 0)
      keep("--epsilon", answers.epsilon, fmt::to_string(before.epsilon));
    if (answers.patients.empty() && before.patients > 0)
      keep("--patients", answers.patients, std::to_string(before.patients));
    if (!has_effort) keep("--effort", answers.effort, to_string(config->training.effort));
  }
  if (!kept.empty())
    print_notice(
        Notice::info("start_kept", fmt::format("as in the start: {}", fmt::join(kept, " "))));
}

void inherit_labels(const task::TaskConfig& of_start, task::TaskConfig& task) {
  const std::vector<std::string> gained = keep_labels_of_start(of_start, task);
  if (gained.empty()) return;
  print_notice(Notice::info(
      "start_kept", fmt::format("the labels keep the start's {}, which these notes have too rarely "
                                "or never; --labels gives another list",
                                shown(word_list(gained, "and"), 300))));
}

}  // namespace hippocrypt::cli
