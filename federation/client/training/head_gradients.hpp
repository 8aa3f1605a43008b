#pragma once
// The loss of a privacy unit under an encoder's head, and its gradients. No function here mixes two
// units, or fails because of a value.

#include <span>

#include "federation/client/training/micro_batch.hpp"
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

/// Holds the gradients of each member's summed loss under a raw head.
struct HeadBackward {
  Matrix state_gradient;       ///< (hidden, tokens)
  Matrix gradients;            ///< (members, the head's size); no columns unless it is trained
  std::vector<double> losses;  ///< Each is the mean of a member's rows.
};

/// Takes the members' losses back to `states` (hidden, tokens), and to the head if it `is_trained`.
HeadBackward head_backward(task::HeadLayout layout, const Matrix& head, const MicroBatch& batch,
                           const Matrix& states, bool is_trained, std::size_t threads);

}  // namespace hippocrypt::federation
