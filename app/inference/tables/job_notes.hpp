#pragma once
// Chooses the notes that a recurring job has to process.

#include <cstddef>
#include <cstdint>
#include <string>
#include <unordered_set>

#include "app/inference/tables/job_state.hpp"
#include "app/inference/tables/table_lines.hpp"
#include "app/inference/writers/table_format.hpp"
#include "base/progress_listener.hpp"
#include "base/sha256.hpp"
#include "task/notes/note_file.hpp"

namespace hippocrypt::app {

/// Returns whether the notes have IDs of their own, and not only their positions.
bool has_note_ids(const notes::NoteFileReport& report);

/// Checks that each note has an ID of its own, and for OMOP a whole number.
class NoteIdCheck {
 public:
  NoteIdCheck(const notes::NoteFileReport& report, const TableFormat& format);
  /// Errors: invalid_config.
  Status add(const notes::Note& note);

 private:
  bool is_omop_, has_ids_;
  std::unordered_set<std::size_t> seen_;
};

/// Adds all of a note that its rows depend on.
void add_table_note(Sha256& hash, const notes::Note& note);

/// Finds the notes that `state` lacks with the same content and `method`, and enters them into it.
class ChangedNotes {
 public:
  /// `state` and `format` must outlive it.
  ChangedNotes(JobState& state, const TableFormat& format, JobMethod method);
  /// Returns whether the note must be processed. `revision` is that of the decisions about it.
  bool add(const notes::Note& note, std::int64_t revision = 0);
  /// Does the same for a decided note from the review queue, after all notes of the export. It is
  /// processed if its row lacks the decision, and if it still is what the job has read.
  bool add_stored(const notes::Note& note, std::int64_t revision);
  /// Identifies the decisions about the notes that must be processed; empty without any.
  std::string decisions_digest() const;
  /// Identifies the IDs of all notes so far, whether those have changed or not.
  std::string export_digest() const { return to_hex(export_); }
  /// Reports the counts, and returns the table of the notes whose earlier rows are replaced.
  std::string finish(ProgressListener& progress);

 private:
  JobState& state_;
  bool is_omop_;
  std::uint32_t method_;
  RecordPrinter printer_;
  std::string replaced_;
  TableCounts counts_;
  std::string revisions_;
  Hash256 export_{};
  std::unordered_set<const ProcessedNote*> seen_, outdated_;
};

}  // namespace hippocrypt::app
