#include "federation/client/backend/shared_model.hpp"

#include <array>
#include <utility>

#include "base/parallel.hpp"
#include "model/core/model_fingerprint.hpp"
#include "model/files/home_blocks.hpp"
#include "model/files/packed_blocks.hpp"
#include "model/linear/packed_oracle.hpp"

namespace hippocrypt::federation {
namespace {

/// What a blind server calls the weights that the model is of; zero where that is not known.
Hash256 weights_name(const model::ModelBundle& bundle) {
  if (bundle.part) return bundle.part->weights;
  return bundle.converted ? bundle.converted->part.weights : Hash256{};
}

/// Embedding, head and residuals of one model do not go with another's matrices.
Status check_weights(const model::ModelBundle& bundle, const OracleParts& oracle) {
  if (!oracle.setup) return Ok{};
  const Hash256 own = weights_name(bundle);
  if (own == Hash256{} || own == oracle.setup->model_fingerprint()) return Ok{};
  if (!bundle.part) {
    return Error{Errc::mismatch, bundle.name +
                                     ": the blind server's model has the same shape but different "
                                     "weights; use the same files on both sides"};
  }
  return Error{
      Errc::mismatch,
      bundle.name +
          ": this hospital's part was made from different weights than the blind server's; make it "
          "again from the server's model (hippocrypt model client-part)"};
}

struct LocalLayers {
  std::shared_ptr<const model::Int8Weights> int8 = {};
  std::shared_ptr<const model::PackedWeights> packed = {};
};

/// Returns the bytes of `first`, with an owner that keeps both alive.
SharedBytes also_owning(const SharedBytes& first, const SharedBytes& second) {
  return {std::make_shared<std::array<SharedBytes, 2>>(std::array{first, second}), *first};
}

/// Also lets the hospital's loss use the packed head, as a local run does. The client's weights may
/// outlive the layers, and so must own the file that the head lies in.
LocalLayers adopt_packed_layers(model::PackedModel layers, model::ClientWeights& client) {
  client.mapped->file = also_owning(client.mapped->file, layers.weights.bytes);
  client.packed_head = std::move(layers.client.packed_head);
  return {.packed = std::make_shared<const model::PackedWeights>(std::move(layers.weights))};
}

Result<LocalLayers> local_layers_of_part(model::ModelBundle& bundle, std::size_t count) {
  const model::ModelConfig& shape = bundle.model.config;
  const Hash256& weights = bundle.part->weights;
  if (model::count_packed_blocks(bundle.name) < count) {
    HIPPOCRYPT_TRY(auto int8, model::load_home_blocks(bundle.name, shape, weights, count));
    return LocalLayers{.int8 = std::move(int8)};
  }
  HIPPOCRYPT_TRY(auto layers, model::load_packed_blocks(bundle.name, shape, weights));
  return adopt_packed_layers(std::move(layers), bundle.model.client);
}

Result<LocalLayers> local_layers_of_whole(model::ModelBundle& bundle, std::size_t count,
                                          const WorkObserver& observer) {
  const model::ModelConfig& shape = bundle.model.config;
  // A model that was converted in memory has no files to pack.
  if (!model::packs_local_layers(shape) || !bundle.model.client.mapped) {
    HIPPOCRYPT_TRY(auto int8, model::read_home_blocks(shape, bundle.converted->frozen, count));
    return LocalLayers{.int8 = std::move(int8)};
  }
  HIPPOCRYPT_TRY(const std::filesystem::path place, model::locate_model(bundle.name));
  HIPPOCRYPT_TRY(auto whole,
                 model::open_packed_weights(
                     place, shape, {.note = observer.note, .is_stopped = observer.is_stopped}));
  return adopt_packed_layers(std::move(whole), bundle.model.client);
}

}  // namespace

Status convert_for_server(const EncryptionConfig& encryption, model::ModelBundle& bundle) {
  model::Model& whole = bundle.model;
  if (!encryption.uses_server() || whole.base.blocks.empty()) return {};
  HIPPOCRYPT_TRY(auto residuals, residuals_for(encryption, bundle, machine_threads()));
  model::HospitalPart part{encryption.exact_channels, std::move(residuals)};
  auto frozen = model::FrozenWeights::of(whole.config, std::exchange(whole.base, {}));
  part.weights = frozen.fingerprint;
  const Hash256 identity = model_identity(part.weights, whole.client);
  bundle.converted = {std::move(frozen), std::move(part), identity};
  return {};
}

Result<OracleParts> take_oracle_parts(const EncryptionConfig& encryption,
                                      model::ModelBundle& bundle, const ServerAccess& server) {
  if (bundle.engine) return OracleParts{.engine = bundle.engine};
  if (bundle.packed) return OracleParts{.packed = bundle.packed};
  HIPPOCRYPT_TRY_VOID(convert_for_server(encryption, bundle));
  const model::ModelConfig& shape = bundle.model.config;
  HIPPOCRYPT_TRY(auto residuals, residuals_for(encryption, bundle, machine_threads()));
  if (bundle.converted) bundle.converted->part.residuals.clear();
  if (bundle.part) bundle.part->residuals.clear();
  LocalLayers local;
  const std::size_t at_home = shape->blocks - encryption.blocks_at_server(shape->blocks);
  if (at_home > 0 && (bundle.part || bundle.converted)) {
    HIPPOCRYPT_TRY(local, bundle.part ? local_layers_of_part(bundle, at_home)
                                      : local_layers_of_whole(bundle, at_home, server.observer));
  }
  HIPPOCRYPT_TRY(auto key,
                 check_key_for(encryption, bundle, server.with_backward, server.observer));
  HIPPOCRYPT_TRY(
      auto oracle,
      OracleParts::create(encryption, shape, std::exchange(bundle.model.base, {}), server.transport,
                          std::move(residuals), server.hints, weights_name(bundle)));
  HIPPOCRYPT_TRY_VOID(check_weights(bundle, oracle));
  HIPPOCRYPT_TRY_VOID(oracle.check_with(std::move(key), server.transport));
  if (local.int8) oracle.int8 = std::move(local.int8);
  oracle.packed_layers = std::move(local.packed);
  return oracle;
}

Result<std::shared_ptr<const SharedModel>> SharedModel::create(const EncryptionConfig& encryption,
                                                               model::ModelBundle bundle,
                                                               const ServerAccess& server) {
  HIPPOCRYPT_TRY(auto oracle, take_oracle_parts(encryption, bundle, server));
  return std::make_shared<const SharedModel>(
      SharedModel{bundle.model.config, bundle.tokenizer, bundle.special, bundle.chat,
                  std::make_shared<const model::ClientWeights>(std::move(bundle.model.client)),
                  std::move(oracle)});
}

}  // namespace hippocrypt::federation
