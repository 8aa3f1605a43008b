#include "federation/client/backend/shared_model.hpp"

#include <array>
#include <utility>

#include "base/parallel.hpp"
#include "model/core/model_fingerprint.hpp"
#include "model/files/home_blocks.hpp"

namespace hippocrypt::federation {
namespace {

/// What a blind server calls the weights that the model is of, with or without the output head
/// among them; zero where that is not known.
using WeightNames = std::array<Hash256, 2>;  // without and with the head

WeightNames weight_names(const model::ModelBundle& bundle) {
  if (bundle.part) return {bundle.part->weights, bundle.part->weights_with_head};
  if (!bundle.converted) return {};
  return {bundle.converted->part.weights, bundle.converted->part.weights_with_head};
}

/// Embedding, head and residuals of one model do not go with another's matrices.
Status check_weights(const model::ModelBundle& bundle, const WeightNames& names,
                     const OracleParts& oracle) {
  if (!oracle.setup) return Ok{};
  const Hash256& own = names.at(oracle.setup->contains(model::head_site));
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

}  // namespace

Status convert_for_server(const EncryptionConfig& encryption, model::ModelBundle& bundle) {
  model::Model& whole = bundle.model;
  if (!encryption.uses_server() || whole.base.blocks.empty()) return {};
  HIPPOCRYPT_TRY(auto residuals, residuals_for(encryption, bundle, machine_threads()));
  model::HospitalPart part{encryption.exact_channels, std::move(residuals)};
  if (encryption.blind_head) {
    part.weights = model_fingerprint(whole, false);
    model::offer_head(whole);
  }
  auto frozen = model::FrozenWeights::of(whole.config, std::exchange(whole.base, {}));
  (encryption.blind_head ? part.weights_with_head : part.weights) = frozen.fingerprint;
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
  if (encryption.blind_head && !bundle.model.base.blocks.empty()) model::offer_head(bundle.model);
  HIPPOCRYPT_TRY(auto residuals, residuals_for(encryption, bundle, machine_threads()));
  if (bundle.converted) bundle.converted->part.residuals.clear();
  if (bundle.part) bundle.part->residuals.clear();
  const WeightNames names = weight_names(bundle);
  std::shared_ptr<const model::Int8Weights> local;
  const std::size_t at_home = shape->blocks - encryption.blocks_at_server(shape->blocks);
  if (at_home > 0 && (bundle.part || bundle.converted)) {
    HIPPOCRYPT_TRY(local, bundle.part
                              ? model::load_home_blocks(bundle.name, shape, names[0], at_home)
                              : model::read_home_blocks(shape, bundle.converted->frozen, at_home));
  }
  HIPPOCRYPT_TRY(auto key,
                 check_key_for(encryption, bundle, server.with_backward, server.observer));
  HIPPOCRYPT_TRY(
      auto oracle,
      OracleParts::create(encryption, shape, std::exchange(bundle.model.base, {}), server.transport,
                          std::move(residuals), server.hints, names.at(encryption.blind_head)));
  HIPPOCRYPT_TRY_VOID(check_weights(bundle, names, oracle));
  HIPPOCRYPT_TRY_VOID(oracle.check_with(std::move(key), server.transport));
  if (local) oracle.int8 = std::move(local);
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
