#include "federation/secagg/common/configured.hpp"

#include <optional>

#include "federation/common/shared_noise.hpp"

namespace hippocrypt::federation::secagg {

namespace {

constexpr std::size_t largest_group = 100;

}  // namespace

std::vector<GroupPlace> groups_of(std::size_t hospitals) {
  if (hospitals <= max_hospitals) return {{0, hospitals}};
  const std::size_t count = (hospitals + largest_group - 1) / largest_group;
  std::vector<GroupPlace> groups;
  std::size_t first = 0;
  for (std::size_t i = 0; i < count; ++i) {
    const std::size_t size = hospitals / count + (i < hospitals % count ? 1 : 0);
    groups.push_back({first, size});
    first += size;
  }
  return groups;
}

Result<Params> params_of(const FederationConfig& config, const GroupPlace& group) {
  ParamsLiteral literal;
  for (std::size_t i = group.first; i < group.first + group.count; ++i) {
    literal.weights.push_back(config.hospitals[i].weight);
  }
  literal.threshold = config.secagg.threshold;
  literal.colluders = config.secagg.colluders;
  literal.min_contributors = config.secagg.min_contributors;
  literal.neighbours = config.secagg.neighbours;
  literal.value_bits = config.secagg.value_bits;
  literal.range = config.secagg.range;
  literal.counts = config.evaluation_values();
  if (config.shares_noise())
    literal.noise = {share_log2_sigma(config), config.privacy.noise_multiplier,
                     config.privacy.clip};
  return Params::create(literal);
}

Result<Params> params_of(const FederationConfig& config) {
  std::optional<Params> first;
  for (const GroupPlace& group : groups_of(config.hospitals.size())) {
    HIPPOCRYPT_TRY(auto params, params_of(config, group));
    if (!first) first = std::move(params);
  }
  return std::move(*first);
}

std::string details_of(const FederationConfig& config) {
  if (!config.masks_sums()) return "no secure aggregation: the aggregator sees every update";
  const std::size_t groups = groups_of(config.hospitals.size()).size();
  const std::string text = params_of(config).value().describe();
  return groups == 1 ? text
                     : text + "; this holds in each of " + std::to_string(groups) + " groups";
}

}  // namespace hippocrypt::federation::secagg
