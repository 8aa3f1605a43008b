#pragma once
// The columns of a table that hold labels, and the field to which each belongs.

#include <cstddef>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "clinical/registry/cell_columns.hpp"
#include "hippocrypt/result.hpp"
#include "task/notes/case_value.hpp"
#include "task/notes/note_report.hpp"
#include "task/notes/read_options.hpp"

namespace hippocrypt::notes {

class LabelColumns {
 public:
  LabelColumns() = default;
  /// Finds the columns of `label`, which is written as ReadOptions::label is, and of the task's
  /// fields. Without either, it finds those of the named classes.
  LabelColumns(std::string_view label, const ReadOptions& options,
               std::span<const std::string> names);

  /// Adds the labels of a row. If it has any, its blank fields have none.
  void read(const Cells& cells, const ReadOptions& options, CaseLabels& labels,
            NoteFileReport& report) const;
  /// Errors: invalid_config (a column that the user has named is not among `names`).
  Status check(std::span<const std::string> names) const;

  std::vector<std::size_t> places;  ///< of the columns that were found
  std::vector<std::string> fields;  ///< that have a column; empty if labels are not qualified

 private:
  std::vector<std::string> owners_;  // the field or the class of each place
  std::optional<std::string> missing_;
  bool are_classes_ = false;
};

/// Returns whether ReadOptions::label or the task's fields name a column.
bool names_label_column(const ReadOptions& options, std::string_view name);

/// Keeps the first of equal labels, and at most one more than max_case_labels.
void drop_repeated_labels(std::vector<std::string>& labels);

}  // namespace hippocrypt::notes
