#include "inference/session/hint_maker.hpp"

#include <memory>
#include <utility>

#include "base/parallel.hpp"
#include "federation/client/backend/hint_keeper.hpp"
#include "model/files/open_weights.hpp"
#include "model/linear/composed_weights.hpp"
#include "protocol/server/setup_builder.hpp"

namespace hippocrypt::app {

protocol::HintStore::MakerSource hint_maker(std::string spec, bool blind_head, int threads,
                                            bool composed) {
  return [spec = std::move(spec), blind_head, threads,
          composed]() -> Result<protocol::HintStore::Maker> {
    HIPPOCRYPT_TRY(model::Model model, model::open_weights(spec));
    if (blind_head) model::offer_head(model);
    if (composed) HIPPOCRYPT_TRY_VOID(model::offer_composed(model, machine_threads()));
    const auto base = std::make_shared<const model::BaseWeights>(std::move(model.base));
    return protocol::HintStore::Maker{
        [base, threads](const protocol::TileKind& kind, crypto::LanePolysView masks) {
          return protocol::compute_site_hints(*base, kind.site, kind.direction, masks, threads);
        }};
  };
}

std::shared_ptr<protocol::HintKeeper> site_hints(const federation::HospitalSite& site,
                                                 const federation::FederationConfig& config,
                                                 HintUse use) {
  const bool composed = use == HintUse::inference && config.encryption.two_trips;
  const auto is_needed = [config, use, composed](const model::ModelConfig& shape,
                                                 const protocol::TileKind& kind) {
    if (use == HintUse::training) return trains_with(config, shape, kind);
    return kind.direction == protocol::Direction::forward &&
           (composed || !model::is_composed(kind.site.group));
  };
  return federation::make_hint_keeper(
      site,
      hint_maker(config.model.path.string(), config.encryption.blind_head,
                 static_cast<int>(machine_threads()), composed),
      is_needed);
}

}  // namespace hippocrypt::app
