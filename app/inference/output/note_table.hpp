#pragma once
// Writes what a model says about notes as a table whose rows join back to the input. A table in a
// file survives an interruption, and the same command continues it.

#include <atomic>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <map>
#include <nlohmann/json.hpp>
#include <string>
#include <vector>

#include "app/common/progress_listener.hpp"
#include "app/inference/model_session.hpp"
#include "hippocrypt/result.hpp"
#include "notes/note_file.hpp"
#include "notes/task.hpp"

namespace hippocrypt::app {

/// Holds what the user says about the input and the output.
struct TableOptions {
  std::string input;
  notes::ReadOptions reading;  ///< its kept_fields become the table's last columns
  std::string out = "-";       ///< "-": standard output
  std::string format = "csv";  ///< or "jsonl"
  std::size_t batch = 32;
  bool restart = false;  ///< discards an unfinished table instead of continuing it
};

struct TableRow {
  const notes::Note* note = nullptr;  ///< gives the cells patient and note, and the kept ones
  /// One for each of TableWork::columns. CSV shows null as nothing, a truth value as yes or no, and
  /// a list of texts joined by "; ". Fractions are rounded by as_in_table.
  std::vector<nlohmann::ordered_json> cells;
};

/// Holds the figures of a summary by name. They are stored with the rows, so that they cover the
/// whole table after an interruption too.
using TableCounts = std::map<std::string, std::uint64_t>;

struct TableWork {
  std::string title;                 ///< of the progress bar: "extract"
  std::vector<std::string> columns;  ///< between patient, note and the kept columns
  bool has_note_column = true;       ///< false where a row stands for a patient
  std::size_t items = 0;             ///< notes or patients
  notes::Task task;
  std::string settings;  ///< spells out the command's other flags that change rows
  /// Returns the rows of the items [begin, end) and adds to the counts. It advances the progress by
  /// one for each item. An item's rows must not depend on which others are asked for with it.
  std::function<Result<std::vector<TableRow>>(std::size_t begin, std::size_t end, TableCounts&)>
      rows;
};

/// Takes whole lines of a table that goes to no file. Returns false if its reader has had enough.
using PrintTable = std::function<Result<bool>(const std::string& lines)>;

/// Returns a fraction with six significant digits.
double as_in_table(double fraction);

/// Prints the table, or without `print` writes or continues its file, and begins and ends the stage
/// of `progress`. Returns the counts of all items, with their number as "items", or none at all if
/// the reader of a pipe has had enough. Errors: those of `work.rows`; cancelled; io; unavailable
/// (another command writes this table); mismatch (the unfinished table has other notes, another
/// model or other options).
Result<TableCounts> write_note_table(const TableOptions& options, const notes::NoteFile& file,
                                     ModelSession& session, const TableWork& work,
                                     const PrintTable& print, ProgressListener& progress,
                                     const std::atomic<bool>& stop);

/// Returns the end of a summary line: "; 3 notes without a patient", or nothing.
std::string table_summary(const TableCounts& counts);

}  // namespace hippocrypt::app
