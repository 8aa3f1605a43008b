#pragma once
// Writes results as rows: one for each mention, or one with an answer or with the labels of a note
// or a window.

#include "app/inference/pipeline/pipeline.hpp"
#include "clinical/writers/label_columns.hpp"

namespace hippocrypt::app {

using Cells = std::vector<Cell>;

struct RowOptions {
  bool per_window = false;
  std::size_t kept_fields = 0;         ///< with which the notes were read
  bool has_all_probabilities = false;  ///< also those of a field that is_too_wide
  /// Replaces the models' row_mark(). Unless that is empty, it is the last cell of every row.
  std::optional<std::string> mark = {};
};

/// Any number of threads may use it at once.
class ResultRows {
 public:
  explicit ResultRows(const Pipeline& pipeline, RowOptions options = {});

  /// Returns the columns, without those that identify the note.
  const std::vector<std::string>& columns() const { return names_; }
  const task::TaskConfig& task() const { return task_; }
  /// Returns those of a table of mentions; none for labels.
  const std::vector<MentionColumn>& of_mentions() const { return of_mentions_; }
  /// Return those that follow the fields of a table of labels.
  const std::vector<LabelColumn>& of_labels() const { return of_labels_; }
  const std::vector<std::size_t>& shown_labels() const { return shown_labels_; }
  const std::vector<LabelColumn>& of_answers() const { return of_answers_; }
  const std::string& mark() const { return mark_; }
  const Triage* triage() const { return triage_.get(); }

  std::vector<Cells> rows(const NoteResult& result) const;
  /// Returns the same rows as an array of objects.
  nlohmann::ordered_json objects(const NoteResult& result) const;

 private:
  std::vector<Cells> unmarked_rows(const NoteResult& result) const;
  Cells label_row(Cells cells, const NoteResult& result, std::span<const LabelProbability> labels,
                  std::span<const double> probabilities) const;

  task::TaskConfig task_;
  std::vector<task::LabelField> fields_ = label_fields(task_);
  bool per_window_;
  std::vector<MentionColumn> of_mentions_;
  std::vector<LabelColumn> of_labels_, of_answers_;
  std::vector<std::size_t> shown_labels_;  // have a column of probabilities
  std::shared_ptr<const Triage> triage_;
  std::string mark_;
  std::vector<std::string> names_;
};

/// Returns the cells by the names of their columns, which must differ.
nlohmann::ordered_json row_object(std::span<const std::string> names, Cells cells);

/// Returns null as nothing, a truth value as yes or no, a list of objects as JSON, and any other
/// list joined by "; ".
std::string cell_text(const Cell& cell);

}  // namespace hippocrypt::app
