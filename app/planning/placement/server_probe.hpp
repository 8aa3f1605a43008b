#pragma once
// Measures a hospital's line to its first blind server, and that server's speed. Only zeros are
// sent.

#include <atomic>

#include "base/sha256.hpp"
#include "federation/common/site_config.hpp"
#include "federation/plan/placement.hpp"

namespace hippocrypt::app {

/// Of the weights at hand, as the server names its own; reads all of them, where this is not a
/// hospital's part, which says whose it is. Errors: those of model::open_weights and
/// model::load_hospital_part. A study names its model `with_head`.
Result<Hash256> own_fingerprint(const federation::FederationConfig& config, bool with_head = false);

/// Sets given.line and given.speeds.server_weight. The site must name a server. Errors: those of
/// net::LineProbe and ServerSetup::fetch, and what the server answers.
Status probe_server(const federation::SiteFile& site, const federation::FederationConfig& config,
                    const model::ModelConfig& shape, const std::atomic<bool>& stop,
                    federation::Circumstances& given);

}  // namespace hippocrypt::app
