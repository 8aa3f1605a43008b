#include "federation/server/served_models.hpp"

#include <utility>

#include "federation/common/needed_for_run.hpp"
#include "federation/protocol/server/model_table.hpp"
#include "federation/protocol/server/setup_sources.hpp"
#include "model/files/converted_model.hpp"
#include "model/files/open_weights.hpp"

namespace hippocrypt::federation {
namespace {

Result<protocol::ModelTable::Entry> serve_model(const FederationConfig& config,
                                                const ModelToServe& wanted, ServerStart start,
                                                std::string& note, RequestCosts& costs) {
  HIPPOCRYPT_TRY(const model::ModelConfig shape, model::open_config(wanted.spec));
  if (shape->is_foreign()) return model::needs_torch_engine(wanted.spec);
  const EncryptionConfig& encryption = config.encryption;
  const protocol::BlockRange range = wanted.blocks.within(shape->blocks);
  start.needed.first_backward =
      wanted.knows_run ? needed_for_training(config, shape->blocks).first_backward : UINT32_MAX;
  HIPPOCRYPT_TRY_VOID(check_server_disk(encryption, config.server, shape, start));
  const model::OfferedSites offered{encryption.two_trips && range.count() == shape->blocks};
  HIPPOCRYPT_TRY(const model::FrozenWeights weights,
                 model::open_frozen_weights(wanted.spec, shape, {offered, 0, start.observer}));
  HIPPOCRYPT_TRY(ProductServer server,
                 start_product_server(encryption, config.server, shape, weights, start));
  HIPPOCRYPT_TRY(auto sites, protocol::served_sites(shape, offered, wanted.blocks));
  costs.add_model(weights.fingerprint, std::move(sites));
  note = wanted.spec + ": " + describe(range) + " of " + std::to_string(shape->blocks) + ", " +
         server.note;
  return protocol::ModelTable::Entry{weights.fingerprint, shape.fingerprint(),
                                     std::move(server.service)};
}

}  // namespace

Result<ServedModels> serve_models(const FederationConfig& config,
                                  std::span<const ModelToServe> models,
                                  const std::shared_ptr<RandomSource>& random,
                                  const WorkObserver& observer) {
  std::vector<protocol::ModelTable::Entry> entries;
  HIPPOCRYPT_TRY(auto params, params_of(config.encryption));
  const auto costs = std::make_shared<RequestCosts>(std::move(params));
  ServedModels served{.service = {}, .notes = {}, .costs = costs};
  for (const ModelToServe& wanted : models) {
    auto one = serve_model(config, wanted, {{}, wanted.blocks, true, observer, random},
                           served.notes.emplace_back(), *costs);
    if (!one) {
      const bool is_named = one.error().detail.find(wanted.spec) != std::string::npos;
      return one.error().with_detail((is_named ? "" : wanted.spec + ": ") + one.error().detail);
    }
    entries.push_back(std::move(*one));
  }
  HIPPOCRYPT_TRY(served.service, protocol::ModelTable::create(std::move(entries)));
  return served;
}

}  // namespace hippocrypt::federation
