#pragma once
// Writes what a model says about notes as a table whose rows join back to the input. A table in a
// file survives an interruption, and the same command continues it.

#include <atomic>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <optional>
#include <string>
#include <vector>

#include "app/inference/review/review_options.hpp"
#include "app/inference/tables/table_summary.hpp"
#include "base/progress_listener.hpp"
#include "hippocrypt/result.hpp"
#include "task/notes/note_stream.hpp"

namespace hippocrypt::app {

/// Holds what the user says about the input and the output.
struct TableOptions {
  std::string input;
  notes::ReadOptions reading;  ///< its kept_fields become the table's last columns
  std::string out = "-";       ///< "-": standard output
  std::string format = {};     ///< see table_format
  std::size_t batch = 32;
  bool restart = false;        ///< discards an unfinished table instead of continuing it
  std::string state = {};      ///< the file of a recurring job; empty: all notes are processed
  std::uint64_t first_id = 1;  ///< the lowest note_nlp_id
  std::optional<double> min_uncertainty = {};  ///< notes below it are left out
  /// What a row of labels stands for: also "case", "patient" or "window". fit_table_to_model
  /// replaces "auto".
  std::string per = "note";
  ReviewOptions review = {};                              ///< the caller gives it to add_triage
  std::function<void(const NoteResult&)> on_result = {};  ///< sees each result that is computed
};

/// Takes whole lines of a table that goes to no file. Returns false if its reader has had enough.
using PrintTable = std::function<Result<bool>(const std::string& lines)>;

/// Prints the table, or without `print` writes or continues its file, and begins and ends the stage
/// of `progress`. Returns the counts of all items, with their number as "items", or none at all if
/// the reader of a pipe has had enough. Errors: those of Pipeline::run; cancelled; io; unavailable
/// (another command writes this table); mismatch (the unfinished table has other notes, another
/// model or other options; two earlier tables of a job are still there); those of JobState,
/// NoteIdCheck and the input.
Result<TableCounts> write_note_table(const TableOptions& options, const notes::NoteStream& input,
                                     const Pipeline& pipeline, const PrintTable& print,
                                     ProgressListener& progress, const std::atomic<bool>& stop);

}  // namespace hippocrypt::app
