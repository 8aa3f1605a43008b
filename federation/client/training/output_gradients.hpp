#pragma once
// The loss of answers under an output adapter, and a privacy unit's gradient for its rows. All
// tokens that are not selected form one class. No function here mixes two units, or fails because
// of a value.

#include "federation/client/features/answer_features.hpp"
#include "privacy/dp_sgd/clipping.hpp"

namespace hippocrypt::federation {

/// Holds a gradient that is zero outside of some ranges.
struct SparseGradient {
  std::vector<privacy::ValueRange> ranges;
  std::vector<float> values;
};

/// Holds an output adapter that is being trained, with the values of one step.
class LoadedOutput {
 public:
  /// The adapter must outlive the result. Errors: those of AnswerModel::output_matrix_rows.
  static Result<LoadedOutput> of(const model::LoraAdapter& adapter, const model::AnswerModel& base);

  bool is_selected(std::uint32_t token) const { return class_of(token) < selected_; }
  /// Returns the states (rows, hidden) under the adapter's whitening.
  Matrix whitened(const AnswerRows& rows) const;
  /// Returns the negative log-likelihood of each row's target.
  std::vector<float> losses(const AnswerRows& rows) const;

  /// Returns the gradient of the training loss with respect to the logits (rows, classes), and sets
  /// `losses` to that loss of each row.
  Matrix errors(const AnswerRows& rows, std::vector<float>& losses) const;
  /// Writes the gradient for one unit's rows of errors() and whitened(). Its length is at most
  /// `room`.
  void write_gradient(ConstMatrixView errors, ConstMatrixView whitened, double room,
                      SparseGradient& gradient) const;

 private:
  LoadedOutput(const model::LoraAdapter& adapter, const model::OutputRows& output,
               Matrix base_rows);
  std::size_t class_of(std::uint32_t token) const {
    return token < classes_.size() ? classes_[token] : selected_;
  }
  /// Returns (classes, rows) for these rows of the output matrix.
  Matrix class_logits(const Matrix& weights, const AnswerRows& rows) const;
  /// Returns the base model's probability for the selected tokens among the likeliest.
  double likely_selected_share(std::span<const float> summary) const;

  model::OutputLayout layout_;
  ConstMatrixView whitening_;
  std::vector<std::uint32_t> tokens_;
  std::size_t selected_;                ///< It is also the index of the other tokens' class.
  std::vector<std::uint16_t> classes_;  ///< of each token
  Matrix base_rows_, rows_;             ///< (selected, hidden + 1), without and with the adapter
};

}  // namespace hippocrypt::federation
