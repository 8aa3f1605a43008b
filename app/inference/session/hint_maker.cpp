#include "app/inference/session/hint_maker.hpp"

#include <utility>

#include "base/parallel.hpp"
#include "federation/client/backend/hint_keeper.hpp"
#include "federation/client/backend/layer_pass.hpp"
#include "federation/protocol/server/setup_sources.hpp"
#include "model/files/open_weights.hpp"

namespace hippocrypt::app {

protocol::HintStore::MakerSource hint_maker(std::string spec, model::ConversionOptions options) {
  return [spec = std::move(spec),
          options = std::move(options)]() -> Result<protocol::HintStore::Maker> {
    if (model::is_hospital_part(spec)) return model::open_weights(spec).error();
    HIPPOCRYPT_TRY(const model::ModelConfig shape, model::open_config(spec));
    HIPPOCRYPT_TRY(const auto weights, model::open_frozen_weights(spec, shape, options));
    return protocol::HintStore::Maker{
        [weights](const protocol::TileKind& kind, crypto::LanePolysView masks) {
          return protocol::compute_site_hints(weights, kind.site, kind.direction, masks,
                                              static_cast<int>(machine_threads()));
        }};
  };
}

std::shared_ptr<protocol::HintKeeper> site_hints(const federation::HospitalSite& site,
                                                 const federation::FederationConfig& config,
                                                 HintUse use, const WorkObserver& observer) {
  const bool composed = use == HintUse::inference && config.encryption.two_trips;
  protocol::HintStore::Options options;
  options.make = hint_maker(config.model.path.string(), {{composed}, 0, observer});
  options.needed = [config, use, composed,
                    storage = federation::HintStorage::of(site)](const model::ModelConfig& shape) {
    return use == HintUse::training ? federation::needed_at_site(config, shape, storage)
                                    : protocol::NeededProducts::forward_only(composed);
  };
  options.observer = observer;
  return federation::make_hint_keeper(site, std::move(options));
}

}  // namespace hippocrypt::app
