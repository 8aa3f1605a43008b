#include "app/records/runs/trained_notes.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>

#include "app/records/runs/invocation.hpp"
#include "app/records/runs/run_summary.hpp"
#include "base/file.hpp"
#include "federation/client/data/cohort_selection.hpp"
#include "federation/client/data/note_copies.hpp"
#include "federation/client/data/other_readings.hpp"
#include "federation/client/data/run_notes.hpp"
#include "federation/client/data/withdrawn_patients.hpp"
#include "federation/client/state/checkpoint_store.hpp"
#include "federation/journal/journal_file.hpp"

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

/// Hospitals that share a file must read it alike, so they get the options too.
void set_reading(federation::FederationConfig& config, std::size_t index,
                 const notes::ReadOptions& found) {
  const auto& pool = config.hospitals[index].deal.pool;
  for (federation::HospitalConfig& other : config.hospitals) {
    if (&other != &config.hospitals[index] &&
        std::ranges::find_first_of(other.deal.pool, pool) == other.deal.pool.end())
      continue;
    other.note_fields.encoding = found.encoding;
    other.note_fields.rules = found.rules;
  }
}

/// Gives each hospital the encoding and the rules with which its notes have the fingerprint that
/// the run has kept. Returns the hospitals for which there are none.
std::vector<std::size_t> find_reading(const std::filesystem::path& run_folder,
                                      federation::FederationConfig& config) {
  std::vector<std::size_t> open = config.all_hospitals();
  std::erase_if(open, [&](std::size_t index) { return !has_notes_here(config.hospitals[index]); });
  federation::FederationConfig tried = config;
  for (const bool has_first_rules : {false, true}) {
    for (const char* encoding : federation::earlier_encodings) {
      for (federation::HospitalConfig& hospital : tried.hospitals) {
        hospital.note_fields.encoding = encoding;
        if (has_first_rules) hospital.note_fields.rules = "1";
      }
      for (const std::size_t index : hospitals_as_begun(run_folder, tried, open)) {
        set_reading(config, index, tried.hospitals[index].note_fields);
        std::erase(open, index);
      }
    }
  }
  return open;
}

/// Returns the findings that earlier releases read differently; empty if there are none.
std::string changes_of_reading(const notes::NoteFileReport& report) {
  std::vector<std::string> changes;
  for (const auto& [finding, count] : report.findings) {
    if (finding.changes_reading) changes.push_back(fmt::format("{}: {}", finding.words, count));
  }
  return fmt::to_string(fmt::join(changes, "; "));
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
  find_reading(run_folder, config);
  return true;
}

std::string run_name_of(const std::filesystem::path& run_folder) {
  return (run_folder / "").parent_path().filename().string();
}

std::optional<NotesChange> notes_change(const std::filesystem::path& run_folder,
                                        const federation::FederationConfig& config,
                                        std::size_t index, const notes::NoteFile& chosen) {
  const federation::HospitalConfig& hospital = config.hospitals[index];
  const auto kept = own_settings(run_folder, hospital.name);
  if (!kept || has_fingerprint_of(*kept, chosen)) return std::nullopt;
  // `withdraw` takes the patient's rows out of the Python module's copies.
  const bool is_erased_copy =
      federation::keeps_withdrawals(run_folder) && !federation::note_copies_of(hospital).empty();
  if (chosen.report.count_of("withdrawn") > 0 || is_erased_copy) {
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
  const std::string changes = changes_of_reading(chosen.report);
  if (changes.empty()) {
    return NotesChange{differ +
                       "; restore the file, its options in notes = {...}, share and "
                       "privacy.patients"};
  }
  return NotesChange{
      fmt::format(
          "{}, and they are now read differently ({}); restore the file, or add to notes = {{...}} "
          "what "
          "applies to a run of an early release: markup = \"keep\", similar_ids = \"different\", "
          "patient = \"COLUMN\", or for a folder patient = \"folder1\" with split = \"none\"",
          differ, changes),
      true};
}

Result<std::vector<Notice>> check_evaluated_notes(const std::filesystem::path& run_folder,
                                                  federation::FederationConfig& config) {
  std::vector<std::size_t> of_unknown_rules;
  if (keep_earlier_reading(run_folder, config)) of_unknown_rules = find_reading(run_folder, config);
  federation::RunNotes run_notes{config, {.read = read_despite_doubts}};
  std::vector<Notice> warnings;
  for (const std::size_t i : config.all_hospitals()) {
    if (!has_notes_here(config.hospitals[i])) continue;  // It is another party.
    auto file = run_notes.read_export(i);
    const bool may_have_other_ids = file && std::ranges::contains(of_unknown_rules, i) &&
                                    federation::had_other_ids(config.hospitals[i], *file);
    if (!file || !federation::select_cohorts(config, i, *file) ||
        !federation::choose_participants(config, i, *file))
      continue;
    const auto change = notes_change(run_folder, config, i, *file);
    if (!change) continue;
    // A withdrawal moves no other patient to the held-out side.
    if (change->has_withdrawals && federation::keeps_withdrawals(run_folder) && !may_have_other_ids)
      continue;
    std::string text = fmt::format("run {} may have trained on patients that are now held out: {}",
                                   run_name_of(run_folder), change->sentence);
    if (change->is_of_reading || may_have_other_ids) return Error{Errc::mismatch, std::move(text)};
    warnings.push_back(Notice::warning("notes_changed", std::move(text)));
  }
  return warnings;
}

}  // namespace hippocrypt::app
