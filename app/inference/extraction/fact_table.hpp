#pragma once
// The facts that a model finds in notes, as the rows of a table.

#include <atomic>
#include <string>
#include <vector>

#include "app/inference/extraction/fact_finder.hpp"
#include "app/inference/output/note_table.hpp"

namespace hippocrypt::app {

struct FactTableOptions {
  FactFinder::Options finder;
  double threshold = 0.0;  ///< facts of lower confidence are left out
  std::size_t kept_fields = 0;
};

/// Returns the work of a table with one row for each mention. `file`, `progress` and `stop` must
/// outlive it. Errors: those of FactFinder::create.
Result<TableWork> fact_table_work(const notes::NoteFile& file, ModelSession& session,
                                  const FactTableOptions& options, ProgressListener& progress,
                                  const std::atomic<bool>& stop);

/// Returns a warning if offsets cannot count in the file's own text.
std::vector<std::string> offset_warnings(const notes::NoteFileReport& report);

/// Returns one line about the finished table.
std::string fact_table_summary(TableCounts counts);

}  // namespace hippocrypt::app
