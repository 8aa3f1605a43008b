#include "federation/client/backend/hint_keeper.hpp"

#include <utility>

namespace hippocrypt::federation {

bool trains_with(const FederationConfig& config, const model::ModelConfig& shape,
                 const protocol::TileKind& kind) {
  if (model::is_composed(kind.site.group)) return false;
  const bool is_forward = kind.direction == protocol::Direction::forward;
  const std::size_t layers = config.layers_used(shape->blocks);
  return kind.site.block < config.encryption.blocks_at_server(layers) &&
         (is_forward ||
          (config.trains_lora() && kind.site.block >= config.adapter.first_block(layers)));
}

std::shared_ptr<protocol::HintKeeper> make_hint_keeper(const HospitalSite& site,
                                                       protocol::HintStore::MakerSource maker,
                                                       HintFilter is_needed) {
  protocol::HintStore::Options options;
  options.is_needed = std::move(is_needed);
  options.folder = site.folder / "hints";
  options.limit_bytes = site.hint_cache_bytes;
  if (site.hint_source != HintSource::download) options.make = std::move(maker);
  options.may_download = site.hint_source != HintSource::compute;
  return std::make_shared<protocol::HintStore>(std::move(options));
}

}  // namespace hippocrypt::federation
