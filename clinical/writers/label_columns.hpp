#pragma once
// The columns that explain a row's answers: its open fields, their likeliest values, and evidence.

#include "clinical/writers/mention_columns.hpp"
#include "task/config/head_traits.hpp"
#include "task/config/label_fields.hpp"

namespace hippocrypt::app {

/// Stands in place of the evidence's text.
inline constexpr const char* no_evidence = "(no sentence stands out)";

struct LabelColumn {
  std::string name;
  const char* schema;  ///< in OpenAPI 3.0
  /// Takes a result that has probabilities.
  std::function<Cell(const NoteResult&)> cell;
};

/// Returns whether tables give the field's likeliest values in place of a column for each value.
inline bool is_too_wide(const task::TaskConfig& task, const task::LabelField& field) {
  return head_traits(task).gives_evidence && field.size > 2 * task::many_labels;
}

/// Returns none for a model without evidence and thresholds. The notes were read with so many
/// `kept_fields`.
std::vector<LabelColumn> label_columns(const task::TaskConfig& task, bool has_thresholds,
                                       std::size_t kept_fields);

}  // namespace hippocrypt::app
