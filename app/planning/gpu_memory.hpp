#pragma once
// Forecasts the memory that the PyTorch worker takes on its device to train on one sequence.

#include "federation/common/federation_config.hpp"
#include "model/core/config.hpp"

namespace hippocrypt::app {

/// Holds bytes of tensors. The driver and the allocator's reserve come on top.
struct GpuMemory {
  std::size_t tokens = 0;  ///< of the longest sequence
  double weights = 0;
  double adapter = 0;  ///< with its gradients
  double saved = 0;    ///< The forward pass keeps these activations for the backward pass.
  double working = 0;  ///< These exist only while one layer or the loss is computed.

  double activations() const { return saved + working; }
  double total() const { return weights + adapter + activations(); }
};

/// Assumes an attention kernel whose memory is linear in the tokens. `engine` replaces that of
/// `config`. Errors: those of adapter_targets.
Result<GpuMemory> forecast_gpu_memory(const federation::FederationConfig& config,
                                      const model::ModelConfig& shape,
                                      const federation::EngineConfig& engine);

}  // namespace hippocrypt::app
