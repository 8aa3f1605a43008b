#pragma once
// Writes the labels and probabilities of notes, patients or windows as a table.

#include <atomic>
#include <functional>
#include <string>

#include "app/inference/classification/classifier.hpp"
#include "app/inference/output/note_table.hpp"

namespace hippocrypt::app {

struct LabelTable {
  std::string per;  ///< what a row stands for: "note", "patient" or "window"
  Classifier::Options classifier;
  std::function<Result<TableCounts>(const TableWork&)> write;  ///< works as write_note_table
};

/// Writes or continues the table. Returns a summary in lines, which is empty if the reader of a
/// pipe has had enough. Errors: invalid_config (rows for patients, but no note names one), those of
/// Classifier and of `table.write`.
Result<std::string> write_label_table(const LabelTable& table, const notes::NoteFile& file,
                                      ModelSession& session, ProgressListener& progress,
                                      const std::atomic<bool>& stop);

}  // namespace hippocrypt::app
