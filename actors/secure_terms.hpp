#pragma once
// What everybody agrees on before sums are masked.

#include <memory>
#include <string>
#include <vector>

#include "federation/common/federation_config.hpp"
#include "federation/secagg/common/configured.hpp"
#include "federation/secagg/common/session.hpp"

namespace hippocrypt::actors {

/// Hospitals whose updates are summed together.
struct SecureGroup {
  federation::secagg::Params params;
  std::shared_ptr<const federation::secagg::Roster> roster;
};

struct SecureTerms {
  std::vector<SecureGroup> groups;
  std::string run;

  /// Of the hospital `index` of the configuration.
  const SecureGroup& group_of(std::size_t index) const;
  /// Fewest hospitals in any sum that the aggregator sees.
  std::uint32_t smallest_sum() const;
};

/// `members` in the configuration's order. Errors: those of secagg::params_of and Roster::create.
Result<std::shared_ptr<const SecureTerms>> make_secure_terms(
    const federation::FederationConfig& config,
    const std::vector<federation::secagg::Member>& members, const std::string& run);

}  // namespace hippocrypt::actors
