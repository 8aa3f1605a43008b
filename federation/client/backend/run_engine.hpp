#pragma once
// Starts the gradient engine that a hospital has chosen.

#include "federation/client/backend/run_model.hpp"
#include "hippocrypt/gradient_engine.hpp"

namespace hippocrypt::federation {

/// Errors: unsupported (a model or a setting that the chosen engine cannot compute).
Status check_engine(const FederationConfig& config);

/// Starts the PyTorch worker. Errors: start_torch_engine's.
Result<std::shared_ptr<GradientEngine>> start_engine(const EngineConfig& engine,
                                                     const std::string& spec,
                                                     const Watcher& watcher = {});

/// Opens a model whose weights only the engine holds, which is started unless it is `running`. Its
/// fingerprints are left zero. Errors: those of open_model_text and start_engine.
Result<model::ModelBundle> open_model_in_engine(
    const EngineConfig& engine, const std::string& spec, const Watcher& watcher,
    const std::shared_ptr<GradientEngine>& running = {});

/// Wraps a user's engine, so that it gets one call at a time and its exceptions become errors.
std::shared_ptr<GradientEngine> guarded_engine(std::shared_ptr<GradientEngine> engine);

}  // namespace hippocrypt::federation
