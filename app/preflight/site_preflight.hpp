#pragma once
// All checks of one party, from its own file.

#include <vector>

#include "app/preflight/check.hpp"
#include "app/provision/expiry.hpp"
#include "base/net/probe/line_probe.hpp"
#include "federation/common/federation_config.hpp"
#include "federation/common/site_config.hpp"
#include "privacy/statement/dependencies.hpp"

namespace hippocrypt::app {

struct PreflightOptions {
  federation::SiteFile site;
  federation::FederationConfig config;
  net::LineProbeOptions line;
  bool reach_out = true;  ///< false: nothing is sent
};

/// Applies the rule for the models that a joining hospital's result depends on.
std::vector<Check> check_models(const federation::FederationConfig& config,
                                std::span<const privacy::Dependency> models);

/// Checks the notes, their models, the privacy account and the budget; it needs no certificate.
std::vector<Check> check_hospital_data(const federation::SiteFile& site,
                                       const federation::FederationConfig& config,
                                       std::uint64_t* feature_rows = nullptr);

/// Changes nothing, charges nothing, and leaves a run alone that is under way.
std::vector<Check> preflight(const PreflightOptions& options, WallTime now);

}  // namespace hippocrypt::app
