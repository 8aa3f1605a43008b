#pragma once
// Chooses the notes that a recurring job has to process.

#include <cstddef>
#include <cstdint>
#include <string>
#include <unordered_set>

#include "base/progress_listener.hpp"
#include "base/sha256.hpp"
#include "inference/tables/job_state.hpp"
#include "inference/tables/table_lines.hpp"
#include "inference/writers/table_format.hpp"
#include "notes/note_file.hpp"

namespace hippocrypt::app {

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
  /// Returns whether the note must be processed.
  bool add(const notes::Note& note);
  /// Reports the counts, and returns the table of the notes whose earlier rows are replaced.
  std::string finish(ProgressListener& progress);

 private:
  JobState& state_;
  bool is_omop_;
  std::uint32_t method_;
  RecordPrinter printer_;
  std::string replaced_;
  TableCounts counts_;
};

}  // namespace hippocrypt::app
