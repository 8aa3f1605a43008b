#pragma once
// Computes hidden states through a blind server. All notes pass one layer before the next begins,
// so each hint is needed once. The server sees the same tiles whatever the notes are.

#include "federation/client/backend/hidden_states.hpp"
#include "federation/client/backend/oracle_factory.hpp"
#include "federation/common/hint_storage.hpp"
#include "federation/protocol/core/needed_products.hpp"

namespace hippocrypt::federation {

/// Returns whether kept hidden states are computed in this way. The checked scale rules it out,
/// because a note's retries would depend on where a tile cuts it, and so on other patients.
bool passes_by_layer(const EncryptionConfig& encryption);

/// Returns the tokens that a blind server gets for the hidden states, with their padding.
std::uint64_t sent_state_tokens(const FederationConfig& config);

/// Returns what training needs at a hospital that stores hints in this way.
protocol::NeededProducts needed_at_site(const FederationConfig& config,
                                        const model::ModelConfig& shape,
                                        const HintStorage& storage);

struct LayerPassInputs {
  const FederationConfig& config;
  const model::ModelConfig& shape;
  const model::ClientWeights& weights;
  HospitalOracle& oracle;
  const std::vector<std::uint32_t>& examples;
  std::size_t threads = 1;
};

/// Keeps the input of the current layer beside source.file, in the same format, and resumes from
/// there. Errors: cancelled, io, those of the backend.
Result<HiddenStates> compute_by_layer(const HiddenStates::Source& source,
                                      const LayerPassInputs& inputs, const WorkObserver& observer);

/// Returns the most disk space that the hidden states of so many tokens take.
std::uint64_t state_file_bytes(const EncryptionConfig& encryption, std::uint64_t tokens,
                               std::size_t width);
/// Returns how much of it an interrupted pass has already taken.
std::uint64_t layer_file_bytes(const HiddenStates::Source& source);
/// Deletes what an interrupted pass has left.
void remove_layer_files(const HiddenStates::Source& source);

}  // namespace hippocrypt::federation
