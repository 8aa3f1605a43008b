#pragma once
// Writes results as rows: one for each mention, or one with the labels of a note or a window.

#include "inference/pipeline/pipeline.hpp"
#include "inference/writers/mention_columns.hpp"
#include "task/config/label_fields.hpp"

namespace hippocrypt::app {

using Cells = std::vector<Cell>;

/// Any number of threads may use it at once.
class ResultRows {
 public:
  explicit ResultRows(const Pipeline& pipeline, bool per_window = false);

  /// Returns the columns, without those that identify the note.
  const std::vector<std::string>& columns() const { return names_; }
  const task::TaskConfig& task() const { return task_; }
  /// Returns those of a table of mentions; none for labels.
  const std::vector<MentionColumn>& of_mentions() const { return of_mentions_; }
  /// Removes a column about mentions, and returns whether it was there.
  bool remove_column(std::string_view name);

  std::vector<Cells> rows(const NoteResult& result) const;
  /// Returns the same rows as an array of objects.
  nlohmann::ordered_json objects(const NoteResult& result) const;

 private:
  Cells label_row(Cells cells, std::span<const LabelProbability> labels,
                  std::span<const double> probabilities) const;

  task::TaskConfig task_;
  std::vector<task::LabelField> fields_ = label_fields(task_);
  bool per_window_;
  std::vector<MentionColumn> of_mentions_;
  std::vector<std::string> names_;
};

/// Returns null as nothing, a truth value as yes or no, a list of texts joined by "; ", and a list
/// of objects as JSON.
std::string cell_text(const Cell& cell);

}  // namespace hippocrypt::app
