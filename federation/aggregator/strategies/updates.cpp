#include "federation/aggregator/strategies/updates.hpp"

#include <algorithm>
#include <cmath>
#include <cstdint>
#include <string>

namespace hippocrypt::federation {
namespace {

Status check_updates(std::size_t size, const Contributions& contributions) {
  HIPPOCRYPT_CHECK(!contributions.updates.empty());
  for (const auto& update : contributions.updates) {
    if (update.size() != size) {
      return Error{Errc::mismatch, "an update has " + std::to_string(update.size()) +
                                       " values; the adapter has " + std::to_string(size)};
    }
    if (!is_finite(update)) {
      return Error{Errc::not_finite, "an update holds NaN or infinity"};
    }
  }
  return {};
}

}  // namespace

bool is_finite(std::span<const float> values) {
  return std::all_of(values.begin(), values.end(), [](float x) { return std::isfinite(x); });
}

Status check_each_update(std::size_t size, const Contributions& contributions) {
  if (contributions.summed) {
    return Error{Errc::unsupported,
                 "robust strategies need every hospital's update, but secure aggregation shows "
                 "only the sum"};
  }
  return check_updates(size, contributions);
}

Result<std::vector<double>> mean_update(std::size_t size, const Contributions& contributions) {
  HIPPOCRYPT_TRY_VOID(check_updates(size, contributions));
  return weighted_mean(contributions);
}

std::vector<double> weighted_mean(const Contributions& contributions) {
  const auto& updates = contributions.updates;
  const std::size_t size = updates.front().size();
  HIPPOCRYPT_CHECK(contributions.weights.size() == contributions.hospitals.size());
  HIPPOCRYPT_CHECK(updates.size() == (contributions.summed ? 1 : contributions.hospitals.size()));
  std::vector<double> mean(size);
  std::uint64_t total = 0;
  for (std::size_t i = 0; i < updates.size(); ++i) {
    const std::uint32_t weight = contributions.summed ? 1 : contributions.weights[i];
    HIPPOCRYPT_CHECK(weight > 0 && updates[i].size() == size);
    for (std::size_t k = 0; k < size; ++k) {
      mean[k] += static_cast<double>(weight) * static_cast<double>(updates[i][k]);
    }
    total += weight;
  }
  const double share = 1.0 / static_cast<double>(total);
  for (double& value : mean) value *= share;
  return mean;
}

std::vector<float> moved(std::span<const float> global, std::span<const double> update) {
  std::vector<float> out(global.size());
  for (std::size_t i = 0; i < out.size(); ++i) {
    out[i] = static_cast<float>(static_cast<double>(global[i]) + update[i]);
  }
  return out;
}

}  // namespace hippocrypt::federation
