#pragma once
// The interface of a head that we train on an encoder: its features, logits, loss and gradient. The
// trainer, the stored features and inference use nothing else of it. Its linear weights are
// passed to it.

#include <memory>
#include <span>

#include "base/factored_gradient.hpp"
#include "task/config/head_outputs.hpp"
#include "task/sequences/token_sequence.hpp"

namespace hippocrypt::task {

using Windows = std::span<const TokenSequence>;

/// Holds what a head decides about: words, or cases.
struct HeadRows {
  Matrix features = {};  ///< (rows, hidden); whitened ones end with a constant for the bias
  std::vector<std::uint8_t> targets = {};        ///< (rows, HeadLayout::targets)
  std::vector<const NameMatches*> matches = {};  ///< With name features, each row has one.
};

/// Any number of threads may use it. No function may mix two documents or fail because of a value.
/// The windows of a document follow each other, and so do their columns in `states`.
class Head {
 public:
  explicit Head(const TaskConfig& task) : layout_{head_layout(task)} {}
  virtual ~Head() = default;
  const HeadLayout& layout() const { return layout_; }
  /// Returns false if it needs no encoder. Its features are then zero.
  virtual bool reads_states() const { return true; }

  /// Pools the states (hidden, tokens) of one of TokenSequence::rows. The result may be stored.
  virtual void pool(ConstMatrixView states, std::span<float> feature) const = 0;
  /// Takes the pooled features of all windows, raw or whitened.
  virtual HeadRows rows(Windows windows, Matrix pooled) const = 0;
  /// Returns the targets of those rows.
  virtual std::vector<std::uint8_t> targets(Windows windows) const = 0;
  /// Returns the ranges that give a window of this length the most rows.
  virtual std::vector<TokenRange> most_ranges(std::uint32_t tokens) const = 0;

  /// Takes weights (outputs, hidden + 1) and raw rows, and returns (rows, outputs). This and the
  /// other defaults are those of a linear head.
  virtual Matrix logits(ConstMatrixView weights, const HeadRows& raw) const;
  /// Does the same for whitened rows, whose weights come transposed.
  virtual Matrix whitened_logits(ConstMatrixView transposed, const HeadRows& whitened) const;

  /// Returns the summed loss in nats, and replaces `logits` by its gradient, the errors.
  virtual double loss(std::span<const std::uint8_t> targets, MatrixView logits) const = 0;

  /// Writes the gradient of the weights, for raw rows.
  void weight_gradient(const HeadRows& rows, ConstMatrixView errors, MatrixView gradient) const;
  /// Adds the gradient of any further weights to that of the linear ones, for whitened rows.
  virtual void extend_gradient(const HeadRows&, FactoredGradient&) const {}
  /// Returns the rows' part of the table from which a round selects words, with the given length.
  /// The result may refer to `labels`.
  virtual FactoredGradient word_table(const HeadRows&, std::size_t /*round*/, float /*length*/,
                                      Matrix& /*labels*/) const {
    return {};
  }
  /// Returns the gradient of raw rows' features.
  virtual Matrix row_gradient(ConstMatrixView weights, ConstMatrixView errors) const;
  /// Takes that, and adds the gradient of `states` to `state_gradient`.
  virtual void pool_backward(Windows windows, ConstMatrixView states, ConstMatrixView row_gradient,
                             MatrixView state_gradient) const = 0;

  /// Pools the states of the windows, and returns their raw rows.
  HeadRows rows_of_states(Windows windows, ConstMatrixView states) const;
  std::size_t row_count(Windows windows) const {
    return targets(windows).size() / layout_.targets();
  }

 private:
  HeadLayout layout_;
};

/// The task must take a head. Only logits and gradients need the `further` weights that an adapter
/// has beside the linear ones, and only their gradient needs the run's learning `rate`.
std::unique_ptr<const Head> make_head(const TaskConfig& task, std::span<const float> further = {},
                                      double rate = 1);

/// A row is a word, and its feature is the mean over its tokens.
std::unique_ptr<const Head> make_word_head(const TaskConfig& task);

/// A row is a case.
std::unique_ptr<const Head> make_case_head(const TaskConfig& task, std::span<const float> further,
                                           double rate);

double mean_of_states(std::span<const float> values);

}  // namespace hippocrypt::task
