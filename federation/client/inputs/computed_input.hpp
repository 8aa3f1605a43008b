#pragma once
// Computes what a step with an activated adapter needs of a sequence besides its answer's tokens.

#include "federation/client/backend/hidden_states.hpp"

namespace hippocrypt::federation {

struct LocalModel;

struct ComputedInput {
  std::vector<model::Int16Rows> layers;  ///< [keys; values] of the input in each adapted layer
  /// Holds the adapted tokens' hidden states below the adapter. It is empty for all layers.
  Matrix answer_states = {};
};

/// Takes the sequences through the base model as one micro-batch, after the model's prefix. Dummies
/// must come last. A result depends on its own sequence alone. Errors: the backend's, io.
Result<std::vector<ComputedInput>> compute_inputs(const LocalModel& local,
                                                  const HiddenStates::Sequences& sequences);

/// Divides a sequence that has no answer of its own: so many first tokens become its input, and
/// only what follows the next token is learned.
void take_as_input(TokenSequence& sequence, std::size_t tokens);

/// Dummies belong to no patient, and have no identity.
inline bool is_dummy(const TokenSequence& sequence) { return sequence.identity == Hash256{}; }

}  // namespace hippocrypt::federation
