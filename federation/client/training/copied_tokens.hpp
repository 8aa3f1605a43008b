#pragma once
// Weights an answer's tokens by whether it has copied them from its input, as
// docs/explanation/recipe.md describes. The weights depend on one sequence alone.

#include <span>

#include "task/sequences/token_sequence.hpp"

namespace hippocrypt::federation {

/// Marks the learned tokens that lie in a run of three which the other tokens have too. The token
/// that ends an answer is never copied.
std::vector<bool> copied_tokens(const task::TokenSequence& sequence);

/// Gives the copied tokens, and the first of each answer, `copy_weight` times the weight of the
/// others, and keeps the sum. `loss_weights` are those of a batch for the sequence's last tokens.
void weigh_copied_tokens(const task::TokenSequence& sequence, double copy_weight,
                         std::span<float> loss_weights);

/// Returns how much the answers have copied, from 0 for nothing to 1 for a whole phrase or more.
double copied_share(std::span<const task::TokenSequence> sequences);

}  // namespace hippocrypt::federation
