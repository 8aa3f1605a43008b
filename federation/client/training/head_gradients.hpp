#pragma once
// The loss of one privacy unit under an encoder's head, and its gradients. No function here sees a
// second unit, or fails because of a value.

#include <span>

#include "federation/client/data/hospital_data.hpp"
#include "task/heads/head_rows.hpp"

namespace hippocrypt::federation {

/// Returns the targets of the rows that task::pool_rows() gives.
std::vector<std::uint8_t> head_targets(task::HeadLayout layout,
                                       std::span<const TokenSequence> sequences);

/// Returns a sequence of no patient, with as much to learn as one of its length can have.
TokenSequence dummy_sequence(std::size_t tokens, const std::optional<task::HeadLayout>& layout);

/// Holds a head for whitened rows, which have a last column for the bias.
class WhitenedHead {
 public:
  /// `inverse` is that of the whitening. The gradient is that of `scale` times the summed loss.
  WhitenedHead(task::HeadLayout layout, const Matrix& raw, const Matrix& inverse, double scale);

  Matrix logits(ConstMatrixView rows) const;
  /// Returns the mean loss of the rows, and writes the gradient.
  double loss(ConstMatrixView rows, std::span<const std::uint8_t> targets,
              std::span<float> gradient) const;

 private:
  task::HeadLayout layout_;
  Matrix transposed_;  ///< (hidden + 1, outputs)
  float scale_;
};

/// Returns the mean loss of a unit's rows under a raw head. Adds the summed loss's gradient with
/// respect to `states` (hidden, tokens) to `state_gradient`, and writes `head_gradient` unless that
/// is empty.
double head_backward(task::HeadLayout layout, const Matrix& head,
                     std::span<const TokenSequence> sequences, ConstMatrixView states,
                     MatrixView state_gradient, std::span<float> head_gradient);

}  // namespace hippocrypt::federation
