#include "federation/common/parts/phase.hpp"

#include <numeric>

#include "federation/common/parts/trainable_part.hpp"

namespace hippocrypt::federation {

std::vector<std::size_t> Phase::layers(const model::LoraAdapter& adapter) const {
  return part->layers(*this, adapter);
}

std::size_t Phase::size(const model::LoraAdapter& adapter) const {
  const std::vector<std::size_t> sizes = layers(adapter);
  return std::accumulate(sizes.begin(), sizes.end(), std::size_t{0});
}

std::vector<float> Phase::values(const model::LoraAdapter& adapter) const {
  if (!passes_model()) return {};
  std::vector<float> flat(size(adapter));
  model::gather<float>(adapter, factors, flat, flat_part());
  return flat;
}

void Phase::move_companion(std::span<const float> change, model::LoraAdapter& adapter) const {
  if (companion != nullptr) companion->follow(*this, change.last(companion_values), adapter);
}

}  // namespace hippocrypt::federation
