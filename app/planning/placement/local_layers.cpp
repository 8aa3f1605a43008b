#include "app/planning/placement/local_layers.hpp"

#include <fmt/format.h>

#include <cstdint>
#include <utility>

#include "model/files/home_blocks.hpp"
#include "model/files/hospital_part.hpp"
#include "model/files/open_weights.hpp"

namespace hippocrypt::app {

std::string fit_local_layers(federation::FederationConfig& config) {
  std::uint32_t& layers = config.encryption.local_layers;
  if (layers == 0 || !model::is_hospital_part(config.model.path)) return {};
  const auto shape = model::open_config(config.model.path.string());
  if (!shape) return {};
  const auto held = static_cast<std::uint32_t>(model::count_home_blocks(config.model.path, *shape));
  if (held >= layers) return {};
  return fmt::format(
      "the hospital's part has {} local layers, so every step crosses the blind server; a part "
      "made with --local-layers {} needs far less traffic",
      held, std::exchange(layers, held));
}

}  // namespace hippocrypt::app
