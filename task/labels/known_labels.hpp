#pragma once
// Pairs the labels that notes have with those that a model or a table gives them.

#include <atomic>
#include <cstddef>
#include <span>
#include <vector>

#include "task/labels/label_scores.hpp"
#include "task/labels/label_task.hpp"
#include "task/scoring/prediction_table.hpp"

namespace hippocrypt::task {

struct KnownLabels {
  TaskConfig task;
  std::vector<LabelCase> cases = {};
  std::size_t notes = 0, patients = 0;  ///< that are scored
  std::size_t unusable = 0;             ///< notes without a text or a usable label
  std::size_t outside = 0;              ///< values that are not among the task's labels
};

/// Returns the cases without predictions. Errors: invalid_config (no note has a usable label).
Result<KnownLabels> known_labels(std::span<const notes::Note> notes, const TaskConfig& task);

/// Returns the cases with the table's predictions. The labels are those of the flags, or else of
/// the columns p_LABEL, or else all that occur. Errors: those of known_labels; malformed; mismatch
/// (a note has no row).
Result<KnownLabels> labels_in_table(const PredictionTable& table,
                                    std::span<const notes::Note> notes, const TaskConfig& flags);

}  // namespace hippocrypt::task
