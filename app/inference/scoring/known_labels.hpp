#pragma once
// Pairs the labels that notes have with those that a model or a table gives them.

#include <atomic>
#include <cstddef>
#include <span>
#include <vector>

#include "app/inference/classification/classifier.hpp"
#include "app/inference/scoring/label_scores.hpp"
#include "app/inference/scoring/prediction_table.hpp"

namespace hippocrypt::app {

struct KnownLabels {
  notes::Task task;
  std::vector<LabelCase> cases = {};
  std::size_t notes = 0, patients = 0;  ///< that are scored
  std::size_t unusable = 0;             ///< notes without a text or a usable label
  std::size_t outside = 0;              ///< values that are not among the task's labels
};

/// Returns the cases without predictions. Errors: invalid_config (no note has a usable label).
Result<KnownLabels> known_labels(std::span<const notes::Note> notes, const notes::Task& task);

/// Adds the model's predictions to the cases of `notes`. Errors: those of Classifier.
Status predict_labels(ModelSession& session, std::span<const notes::Note> notes, std::size_t batch,
                      KnownLabels& known, ProgressListener& progress,
                      const std::atomic<bool>& stop);

/// Returns the cases with the table's predictions. The labels are those of the flags, or else of
/// the columns p_LABEL, or else all that occur. Errors: those of known_labels; malformed; mismatch
/// (a note has no row).
Result<KnownLabels> labels_in_table(const PredictionTable& table,
                                    std::span<const notes::Note> notes,
                                    const ClassificationFlags& flags);

}  // namespace hippocrypt::app
