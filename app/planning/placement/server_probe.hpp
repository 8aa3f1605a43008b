#pragma once
// Measures a hospital's line to its first blind server, and that server's speed. Only zeros are
// sent.

#include <atomic>

#include "federation/common/site_config.hpp"
#include "federation/plan/placement.hpp"

namespace hippocrypt::app {

/// Sets given.line and given.speeds.server_weight. The site must name a server. Errors: those of
/// net::LineProbe and ServerSetup::fetch, and what the server answers.
Status probe_server(const federation::SiteFile& site, const federation::FederationConfig& config,
                    const model::ModelConfig& shape, const std::atomic<bool>& stop,
                    federation::Circumstances& given);

}  // namespace hippocrypt::app
