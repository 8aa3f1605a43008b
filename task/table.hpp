#pragma once
// Predictions as the rows of a table.

#include <functional>
#include <map>
#include <nlohmann/json.hpp>
#include "hippocrypt/notice.hpp"
#include "notes/note_file.hpp"
#include "task/prediction.hpp"

namespace hippocrypt::task {

/// What it refers to must outlive the TableWork.
struct TableInput {
  const notes::NoteFile& file;
  ProgressListener& progress;
  const std::atomic<bool>& stop;
  std::size_t kept_fields = 0;
  std::string per = "note";  ///< what a row of labels stands for: also "patient" or "window"
  bool has_adapter = false;  ///< the user has named one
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
  std::vector<std::string> columns;  ///< between patient, note and the kept columns
  bool has_note_column = true;       ///< false where a row stands for a patient
  std::size_t items = 0;             ///< notes or patients
  TaskConfig task;
  std::string settings;  ///< spells out the command's other flags that change rows
  /// Returns the rows of the items [begin, end) and adds to the counts. It advances the progress by
  /// one for each item. An item's rows must not depend on which others are asked for with it.
  std::function<Result<std::vector<TableRow>>(std::size_t begin, std::size_t end, TableCounts&)>
      rows;
  std::function<std::string(TableCounts)> summary;  ///< returns one line about the finished table
  std::vector<Notice> warnings;
};

/// Returns a fraction with six significant digits.
double as_in_table(double fraction);

/// Returns the end of a summary line: "; 3 notes without a patient", or nothing.
std::string table_summary(const TableCounts& counts);

}  // namespace hippocrypt::task
