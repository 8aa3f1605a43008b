#include "app/records/runs/trained_notes.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>

#include "app/records/runs/invocation.hpp"
#include "app/records/runs/run_summary.hpp"
#include "base/file.hpp"
#include "federation/client/data/note_copies.hpp"
#include "federation/client/data/other_readings.hpp"
#include "federation/client/data/run_notes.hpp"
#include "federation/client/data/withdrawn_patients.hpp"
#include "federation/client/state/checkpoint_store.hpp"
#include "federation/journal/journal_file.hpp"
#include "task/notes/option_table.hpp"

namespace hippocrypt::app {
namespace {

/// Keeps a doubt about the patients from hiding a change.
Result<notes::NoteFile> read_despite_doubts(const std::filesystem::path& path,
                                            notes::ReadOptions options) {
  options.needs_patients = false;
  return notes::read_notes(path, options);
}

/// Returns the settings that this hospital began with. A checkpoint may be another hospital's.
std::optional<std::vector<federation::Setting>> own_settings(
    const std::filesystem::path& run_folder, const std::string& hospital) {
  auto kept = kept_settings(run_folder, hospital);
  if (!kept || !std::ranges::contains(*kept, federation::Setting{"hospital.name", hospital}))
    return std::nullopt;
  return std::move(*kept);
}

bool has_notes_here(const federation::HospitalConfig& hospital) {
  return !hospital.notes.empty() || !hospital.deal.pool.empty();
}

bool has_fingerprint_of(const std::vector<federation::Setting>& kept, const notes::NoteFile& file) {
  return std::ranges::contains(kept,
                               federation::Setting{federation::notes_content_key,
                                                   to_hex(notes::dataset_fingerprint(file.notes))});
}

/// Returns those of the `hospitals` whose notes have the fingerprint that the run has kept.
std::vector<std::size_t> hospitals_as_begun(const std::filesystem::path& run_folder,
                                            const federation::FederationConfig& config,
                                            std::vector<std::size_t> hospitals) {
  // A patient may have withdrawn before the run began, or after it.
  federation::RunNotes selected{config, {.read = read_despite_doubts}};
  federation::RunNotes whole{config, {.read = read_despite_doubts}};
  std::erase_if(hospitals, [&](std::size_t index) {
    const auto kept = own_settings(run_folder, config.hospitals[index].name);
    if (!kept) return true;
    const auto differs = [&, &begun = *kept](Result<notes::NoteFile> file) {
      return !file || !federation::choose_participants(config, index, *file) ||
             !has_fingerprint_of(begun, *file);
    };
    return differs(whole.read_export(index)) && differs(selected.read(index));
  });
  return hospitals;
}

/// Hospitals that share a file must read it alike, so they get the encoding too.
void set_encoding(federation::FederationConfig& config, std::size_t index, const char* encoding) {
  config.hospitals[index].note_fields.encoding = encoding;
  const auto& pool = config.hospitals[index].deal.pool;
  for (federation::HospitalConfig& other : config.hospitals) {
    if (std::ranges::find_first_of(other.deal.pool, pool) != other.deal.pool.end())
      other.note_fields.encoding = encoding;
  }
}

/// Returns the findings that earlier releases read differently; empty if there are none.
std::string changes_of_reading(const notes::NoteFileReport& report) {
  std::vector<std::string> changes;
  for (const auto& [finding, count] : report.findings) {
    if (finding.changes_reading) changes.push_back(fmt::format("{}: {}", finding.words, count));
  }
  return fmt::to_string(fmt::join(changes, "; "));
}

Result<notes::NoteFile> read_by_first_rules(const federation::FederationConfig& config,
                                            std::size_t index) {
  const auto read = [](const std::filesystem::path& path, notes::ReadOptions options) {
    options.rules = "1";
    return notes::read_notes(path, options);
  };
  federation::RunNotes run_notes{config, {.read = read}};
  HIPPOCRYPT_TRY(notes::NoteFile file, run_notes.read(index));
  HIPPOCRYPT_TRY_VOID(federation::choose_participants(config, index, file));
  return file;
}

/// Returns the labels and spans of the training notes, which their fingerprint leaves out.
std::vector<notes::Annotations> taught_annotations(const notes::NoteFile& file) {
  std::vector<notes::Annotations> all;
  for (const notes::Note& note : file.notes) {
    const notes::Annotations taught{note.known().mentions, note.known().labels};
    if (note.split == notes::Split::train && taught != notes::Annotations{}) all.push_back(taught);
  }
  return all;
}

std::string first_rules_advice(const federation::HospitalConfig& hospital) {
  if (hospital.notes.empty()) return R"(add rules = "1" to notes = {path = [...]} of its group)";
  std::string table =
      fmt::format("path = {:?}", std::filesystem::absolute(hospital.notes).string());
  notes::ReadOptions options = hospital.note_fields;
  options.rules = "1";
  for (const notes::OptionRow& row : notes::option_rows()) {
    if (row.word != nullptr && !(options.*row.word).empty())
      table += fmt::format(", {} = {:?}", row.key, options.*row.word);
    if (row.list != nullptr && !(options.*row.list).empty())
      table += fmt::format(", {} = {}", row.key, options.*row.list);
  }
  return R"(add rules = "1" to its notes = {...}, give `eval` --rules 1, or )"
         "resume `train` and `simulate` with --set " +
         shell_word(fmt::format("hospital.{}.notes={{{}}}", hospital.name, table));
}

}  // namespace

// A federation keeps them in the hospital's journal, and `train` in its checkpoints.
Result<std::vector<federation::Setting>> kept_settings(const std::filesystem::path& run_folder,
                                                       const std::string& hospital) {
  const auto journal = run_folder / "hospitals" / hospital / "journal.sqlite";
  if (is_there(journal)) return federation::journal_settings(journal);
  const federation::CheckpointStore store{run_folder / "checkpoints", 1};
  HIPPOCRYPT_TRY(auto checkpoint, store.load_latest());
  return std::move(checkpoint.settings);
}

bool restore_reading(const std::filesystem::path& run_folder,
                     federation::FederationConfig& config) {
  if (!keep_earlier_reading(run_folder, config)) return false;
  std::vector<std::size_t> open = config.all_hospitals();
  std::erase_if(open, [&](std::size_t index) { return !has_notes_here(config.hospitals[index]); });
  federation::FederationConfig tried = config;
  for (const char* encoding : federation::earlier_encodings) {
    for (federation::HospitalConfig& hospital : tried.hospitals)
      hospital.note_fields.encoding = encoding;
    for (const std::size_t index : hospitals_as_begun(run_folder, tried, open)) {
      set_encoding(config, index, encoding);
      std::erase(open, index);
    }
  }
  return true;
}

std::string run_name_of(const std::filesystem::path& run_folder) {
  return (run_folder / "").parent_path().filename().string();
}

std::optional<NotesChange> notes_change(const std::filesystem::path& run_folder,
                                        const federation::FederationConfig& config,
                                        std::size_t index, const notes::NoteFile* chosen) {
  const federation::HospitalConfig& hospital = config.hospitals[index];
  const auto kept = own_settings(run_folder, hospital.name);
  if (!kept) return std::nullopt;
  const bool has_texts = chosen != nullptr && has_fingerprint_of(*kept, *chosen);
  if (has_texts && (!config.task.is_declared() || has_second_reading_rules(run_folder)))
    return std::nullopt;
  const auto earlier = read_by_first_rules(config, index);
  if (earlier && has_fingerprint_of(*kept, *earlier) &&
      (!has_texts || taught_annotations(*earlier) != taught_annotations(*chosen))) {
    return NotesChange{fmt::format("the notes of {} are now read differently than when the run "
                                   "began; to read them as then, {}",
                                   hospital.name, first_rules_advice(hospital)),
                       true};
  }
  if (has_texts || chosen == nullptr) return std::nullopt;
  // `withdraw` takes the patient's rows out of the Python module's copies.
  const bool is_erased_copy =
      federation::keeps_withdrawals(run_folder) && !federation::note_copies_of(hospital).empty();
  if (chosen->report.count_of("withdrawn") > 0 || is_erased_copy) {
    return NotesChange{.sentence = fmt::format(
                           "{} of {} differ from those that the run began with, and the "
                           "withdrawals on record do not explain that; restore the file, repeat "
                           "`hippocrypt withdraw` if release 0.4.0 recorded one, end the run with "
                           "`hippocrypt finish`",
                           federation::notes_content_key, hospital.name),
                       .has_withdrawals = true};
  }
  const std::string differ = fmt::format("{} of {} differ from those that the run began with",
                                         federation::notes_content_key, hospital.name);
  const std::string changes = changes_of_reading(chosen->report);
  if (changes.empty()) {
    return NotesChange{differ +
                       "; restore the file, its options in notes = {...}, share and "
                       "privacy.patients"};
  }
  return NotesChange{fmt::format("{}, and they are now read differently ({}); {}", differ, changes,
                                 earlier_reading_advice),
                     true};
}

Result<std::vector<Notice>> check_evaluated_notes(const std::filesystem::path& run_folder,
                                                  federation::FederationConfig& config) {
  restore_reading(run_folder, config);
  federation::RunNotes run_notes{config, {.read = read_despite_doubts}};
  std::vector<Notice> warnings;
  for (const std::size_t i : config.all_hospitals()) {
    if (!has_notes_here(config.hospitals[i])) continue;  // It is another party.
    auto file = run_notes.read(i);
    if (!file || !federation::choose_participants(config, i, *file)) continue;
    const auto change = notes_change(run_folder, config, i, &*file);
    // A withdrawal moves no other patient to the held-out side.
    if (!change || (change->has_withdrawals && federation::keeps_withdrawals(run_folder))) continue;
    std::string text = fmt::format("run {} may have trained on patients that are now held out: {}",
                                   run_name_of(run_folder), change->sentence);
    if (change->is_of_reading) return Error{Errc::mismatch, std::move(text)};
    warnings.push_back(Notice::warning("notes_changed", std::move(text)));
  }
  return warnings;
}

}  // namespace hippocrypt::app
