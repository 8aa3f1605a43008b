#pragma once
// The passes through the model that a run's parts need. The forecasts of traffic and of time both
// sum over them.

#include <optional>
#include <vector>

#include "federation/common/federation_config.hpp"
#include "model/core/config.hpp"

namespace hippocrypt::federation {

/// Takes `count` micro-batches of `tokens` through the layers from `first` up to `end`.
struct ModelPass {
  std::size_t first = 0, end = 0, tokens = 0;
  bool with_backward = false;
  std::uint64_t count = 1;
  bool holds_notes = false;  ///< Its size is then a public bound, which only a blind server gets.
  bool is_padded = true;     ///< or else it sends only its tokens, and no full tiles
  bool has_retries = true;
};

struct RunPasses {
  /// These come before the first step. The hidden states below the adapter are not among them.
  std::vector<ModelPass> preparation;
  std::optional<ModelPass> step;  ///< It exists if the steps of a part pass the model.
  ModelPass evaluation;
  /// So many of the held-out losses before and after the run pass the model.
  std::uint32_t evaluations = 0;
};

RunPasses run_passes(const FederationConfig& config, const model::ModelConfig& shape);

/// Returns the tokens that every step sends to a blind server, whatever its batch holds.
std::size_t step_tokens(const FederationConfig& config);

}  // namespace hippocrypt::federation
