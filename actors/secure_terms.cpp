#include "actors/secure_terms.hpp"

#include <algorithm>
#include <limits>

namespace hippocrypt::actors {

namespace secagg = federation::secagg;

const SecureGroup& SecureTerms::group_of(std::size_t index) const {
  for (const SecureGroup& group : groups) {
    if (index < group.roster->size()) return group;
    index -= group.roster->size();
  }
  check_failed(__FILE__, __LINE__, "a hospital beyond the last group");
}

std::uint32_t SecureTerms::smallest_sum() const {
  std::uint32_t least = std::numeric_limits<std::uint32_t>::max();
  for (const SecureGroup& group : groups) least = std::min(least, group.params.smallest_sum());
  return least;
}

Result<std::shared_ptr<const SecureTerms>> make_secure_terms(
    const federation::FederationConfig& config, const std::vector<secagg::Member>& members,
    const std::string& run) {
  SecureTerms terms{{}, run};
  for (const auto& place : secagg::groups_of(config.hospitals.size())) {
    const auto first = members.begin() + static_cast<std::ptrdiff_t>(place.first);
    HIPPOCRYPT_TRY(auto params, secagg::params_of(config, place));
    HIPPOCRYPT_TRY(auto roster, secagg::Roster::create(
                                    {first, first + static_cast<std::ptrdiff_t>(place.count)}));
    terms.groups.push_back(
        {std::move(params), std::make_shared<const secagg::Roster>(std::move(roster))});
  }
  return std::make_shared<const SecureTerms>(std::move(terms));
}

}  // namespace hippocrypt::actors
