#pragma once
// Turns the logits of a head for whole mentions into the scores of a MentionChain, and back.
//
// The head is linear, so adding a neighbour's output is the same as reading its features. Each kind
// has a chain of its own, so mentions of different kinds may overlap.

#include "clinical/heads/mention_chain.hpp"

namespace hippocrypt::task {

/// Returns the calibrated probabilities of one kind. Takes WordWindows::row_marks().
MentionChain predicted_chain(ConstMatrixView logits, std::size_t kind,
                             std::span<const std::uint8_t> marks);

/// Returns the weighted negative log-likelihood of the marked mentions, and replaces the logits of
/// O and of the kinds by its gradient. A row's last target holds its marks. The matches of a list
/// only have to lie within mentions.
double mention_loss(HeadLayout layout, std::span<const std::uint8_t> targets, MatrixView logits);

}  // namespace hippocrypt::task
