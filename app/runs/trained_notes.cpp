#include "app/runs/trained_notes.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "base/file.hpp"
#include "federation/client/data/run_notes.hpp"
#include "federation/client/state/checkpoint_store.hpp"
#include "federation/journal/journal_file.hpp"
#include "notes/report_warnings.hpp"

namespace hippocrypt::app {
namespace {

/// A federation keeps them in the hospital's journal, and `train` in its checkpoints.
Result<std::vector<federation::Setting>> kept_settings(const std::filesystem::path& run_folder,
                                                       const std::string& hospital) {
  const auto journal = run_folder / "hospitals" / hospital / "journal.sqlite";
  if (is_there(journal)) return federation::journal_settings(journal);
  const federation::CheckpointStore store{run_folder / "checkpoints", 1};
  HIPPOCRYPT_TRY(auto checkpoint, store.load_latest());
  return std::move(checkpoint.settings);
}

}  // namespace

std::string run_name_of(const std::filesystem::path& run_folder) {
  return (run_folder / "").parent_path().filename().string();
}

std::optional<NotesChange> notes_change(const std::filesystem::path& run_folder,
                                        const federation::HospitalConfig& hospital,
                                        const notes::NoteFile& chosen) {
  const auto kept = kept_settings(run_folder, hospital.name);
  const auto has = [&kept](const federation::Setting& setting) {
    return std::ranges::find(*kept, setting) != kept->end();
  };
  if (!kept || !has({"hospital.name", hospital.name}) ||
      has({federation::notes_content_key, to_hex(notes::dataset_fingerprint(chosen.notes))})) {
    return std::nullopt;
  }
  const std::string differ = fmt::format("{} of {} differ from those that the run began with",
                                         federation::notes_content_key, hospital.name);
  const std::string changes = notes::changes_of_reading(chosen.report);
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
                                                  const federation::FederationConfig& config) {
  const auto read = [](const std::filesystem::path& path, notes::ReadOptions options) {
    options.needs_patients = false;  // A doubt must not hide a change.
    return notes::read_notes(path, options);
  };
  federation::RunNotes run_notes{config, {.read = read}};
  std::vector<Notice> warnings;
  for (const std::size_t i : config.all_hospitals()) {
    const federation::HospitalConfig& hospital = config.hospitals[i];
    if (hospital.notes.empty() && hospital.deal.pool.empty()) continue;  // It is another party.
    auto file = run_notes.read(i);
    if (!file || !federation::choose_participants(config, i, *file)) continue;
    const auto change = notes_change(run_folder, hospital, *file);
    if (!change) continue;
    std::string text = fmt::format("run {} may have trained on patients that are now held out: {}",
                                   run_name_of(run_folder), change->sentence);
    if (change->is_of_reading) return Error{Errc::mismatch, std::move(text)};
    warnings.push_back(Notice::warning("notes_changed", std::move(text)));
  }
  return warnings;
}

}  // namespace hippocrypt::app
