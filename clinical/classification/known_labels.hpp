#pragma once
// Pairs the labels that notes have with those that a model or a table gives them.

#include <atomic>
#include <cstddef>
#include <span>
#include <vector>

#include "clinical/classification/label_scores.hpp"
#include "clinical/classification/label_task.hpp"
#include "task/scoring/prediction_table.hpp"

namespace hippocrypt::task {

struct KnownLabels {
  TaskConfig task;  ///< has one field
  std::vector<LabelCase> cases = {};
  std::size_t notes = 0, patients = 0;  ///< that are scored
  std::size_t unusable = 0;             ///< notes without a text or a usable label
  std::size_t outside = 0;              ///< values that are not among the task's labels
};

/// Returns the cases in which the task's only field is known, without predictions. Each note is a
/// case of its own unless they are taken `by_case`.
KnownLabels known_labels(std::span<const notes::Note> notes, const TaskConfig& task,
                         bool by_case = true);

/// Errors: invalid_config (no note with a text has a usable label).
Status check_known_labels(std::span<const notes::Note> notes, const TaskConfig& task);

/// Returns the cases with the table's predictions. The labels are those of the flags, or else of
/// the columns p_LABEL, or else all that occur. The flags may name one field. Errors: those of
/// check_known_labels; malformed; mismatch (a note has no row).
Result<KnownLabels> labels_in_table(const PredictionTable& table,
                                    std::span<const notes::Note> notes, const TaskConfig& flags);

}  // namespace hippocrypt::task
