#pragma once
// The measures of classification, as scikit-learn defines them (docs/reference/measures.md).

#include <array>
#include <cmath>
#include <cstddef>
#include <functional>
#include <limits>
#include <vector>

#include "task/config/label_fields.hpp"
#include "task/notes/bootstrap.hpp"
#include "task/notes/note.hpp"

namespace hippocrypt::task {

/// Holds the true and the predicted labels of a case in one field.
struct LabelCase {
  std::size_t note = 0, patient = 0;
  std::vector<std::size_t> truth = {}, chosen = {};  ///< places in the field, ascending
  std::vector<double> probabilities = {};            ///< empty for all cases or for none
  std::vector<std::size_t> unannotated = {};         ///< labels that the note says nothing about

  /// Takes the probabilities of the field, and chooses among them.
  void predict(std::span<const double> predicted, bool multi_label, double threshold = 0.5);
  /// Takes the unannotated labels out of the prediction. Without multi_label, the others share
  /// their probability, and the likeliest of them is chosen.
  void leave_out_unannotated(bool multi_label);
};

/// Returns LabelCase::unannotated for a note.
std::vector<std::size_t> unannotated_labels(const notes::Note& note, const TaskConfig& task,
                                            const LabelField& field);

inline constexpr double undefined_figure = std::numeric_limits<double>::quiet_NaN();

struct OneLabelFigures {
  double support = 0, predicted = 0, correct = 0;
  double precision = 0, recall = 0, f1 = 0, auroc = undefined_figure;
};

/// Holds sums over the predictions whose confidence is in one tenth of the range.
struct CalibrationBin {
  double count = 0, confidence = 0, correct = 0;
};

struct LabelFigures {
  double accuracy = 0, macro_f1 = 0, micro_f1 = 0, hamming_loss = 0;
  double auroc = undefined_figure, calibration_error = undefined_figure, brier = undefined_figure,
         log_loss = undefined_figure, precision_at_5 = undefined_figure;
  std::vector<OneLabelFigures> labels = {};
  std::array<CalibrationBin, 10> bins = {};
};

struct LabelScores {
  LabelFigures all;
  /// Those of notes::for_each_draw. With many codes, they lack the figures of single labels.
  std::vector<LabelFigures> draws = {};
  std::size_t patients = 0;

  std::vector<double> drawn(const std::function<double(const LabelFigures&)>& figure) const;
};

/// The task must have one field. `cases` must not be empty, and their patients must be numbered
/// from 0 without gaps.
LabelScores score_labels(const std::vector<LabelCase>& cases, const TaskConfig& task);

/// Returns the cases as a model answers them that knows only how frequent each label is in them.
std::vector<LabelCase> majority_cases(std::vector<LabelCase> cases, const TaskConfig& task);

}  // namespace hippocrypt::task
