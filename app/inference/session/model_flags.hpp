#pragma once
// What the options of a model say about its compute backend.

#include <cstddef>

#include "app/inference/session/oracle_session.hpp"
#include "hippocrypt/model.hpp"
#include "hippocrypt/result.hpp"

namespace hippocrypt::app {

/// What the flags say about the oracle, with tiles as large as it takes. Errors: invalid_config (an
/// oracle or parameters that do not exist).
Result<OracleSession::Options> oracle_options(const ModelOptions& flags);

/// At least 1.
std::size_t threads_of(const ModelOptions& flags);

/// Errors: invalid_config.
Result<federation::EngineConfig> engine_of(const ModelOptions& flags);

/// Returns the options with which a run's model computes at the hospital, without a blind server.
ModelOptions local_options(const federation::FederationConfig& config, const std::string& adapter);

}  // namespace hippocrypt::app
