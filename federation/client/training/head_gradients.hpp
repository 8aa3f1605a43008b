#pragma once
// The loss of a privacy unit under an encoder's head, and its gradients. No function here mixes two
// units, or fails because of a value.

#include <span>

#include "federation/client/training/micro_batch.hpp"
#include "privacy/dp_sgd/clipping.hpp"
#include "task/heads/head.hpp"

namespace hippocrypt::federation {

/// Returns a sequence of no patient, with as much to learn as one of its length can have.
TokenSequence dummy_sequence(std::size_t tokens, const task::Head* head);

/// Holds a head for whitened rows, which have a last column for the bias.
class WhitenedHead {
 public:
  /// `inverse` is that of the whitening. The gradient is that of `scale` times the summed loss.
  WhitenedHead(std::unique_ptr<const task::Head> head, const Matrix& raw, const Matrix& inverse,
               double scale);

  Matrix logits(const task::HeadRows& rows) const {
    return head_->whitened_logits(transposed_, rows);
  }
  /// Adds the clipped gradient of each unit's rows to `sum`, or with a `word_slice` their part of
  /// its table, and writes their mean loss. It takes up to LotAccumulator::most_product_units.
  void add_units(std::span<const task::HeadRows> units, std::optional<std::uint32_t> word_slice,
                 privacy::LotAccumulator& sum, std::span<double> losses) const;

 private:
  std::unique_ptr<const task::Head> head_;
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
HeadBackward head_backward(const task::Head& head, const Matrix& weights, const MicroBatch& batch,
                           const Matrix& states, bool is_trained, std::size_t threads);

}  // namespace hippocrypt::federation
