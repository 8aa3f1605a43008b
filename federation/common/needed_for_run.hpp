#pragma once
// Derives what a run asks of a blind server from its public settings.

#include "federation/common/parts/parts.hpp"
#include "federation/protocol/core/needed_products.hpp"

namespace hippocrypt::federation {

/// Returns the products that training needs in a model of so many layers.
inline protocol::NeededProducts needed_for_training(const FederationConfig& config,
                                                    std::size_t model_blocks) {
  const std::size_t layers = config.layers_used(model_blocks);
  const std::size_t at_server = config.encryption.blocks_at_server(layers);
  const std::size_t first = layers - Parts{config}.adapted_layers(model_blocks);
  return {static_cast<std::uint32_t>(at_server),
          first < at_server ? static_cast<std::uint32_t>(first) : UINT32_MAX, false};
}

}  // namespace hippocrypt::federation
