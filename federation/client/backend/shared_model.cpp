#include "federation/client/backend/shared_model.hpp"

#include <array>
#include <utility>

#include "model/core/model_fingerprint.hpp"
#include "model/files/home_blocks.hpp"

namespace hippocrypt::federation {
namespace {

/// What a blind server calls the weights that the model is of, with or without the output head
/// among them; zero where that is not known.
using WeightNames = std::array<Hash256, 2>;  // without and with the head

WeightNames weight_names(const EncryptionConfig& encryption, const model::ModelBundle& bundle) {
  if (bundle.part) return {bundle.part->weights, bundle.part->weights_with_head};
  WeightNames names{};
  if (encryption.uses_server() && !bundle.model.base.blocks.empty()) {
    names[encryption.blind_head] = model::model_fingerprint(bundle.model.config, bundle.model.base);
  }
  return names;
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

Result<OracleParts> take_oracle_parts(const EncryptionConfig& encryption,
                                      model::ModelBundle& bundle, model::ChannelResiduals residuals,
                                      protocol::ProductTransport* server,
                                      std::shared_ptr<protocol::HintKeeper> keeper,
                                      SharedCheckKey key) {
  if (bundle.engine) return OracleParts{.engine = bundle.engine};
  if (bundle.packed) return OracleParts{.packed = bundle.packed};
  const WeightNames names = weight_names(encryption, bundle);
  if (!key) {
    HIPPOCRYPT_TRY(key, check_key_for(encryption, bundle));
  }
  HIPPOCRYPT_TRY(auto oracle,
                 OracleParts::create(encryption, bundle.model.config, std::move(bundle.model.base),
                                     server, std::move(residuals), std::move(keeper),
                                     names.at(encryption.blind_head)));
  HIPPOCRYPT_TRY_VOID(check_weights(bundle, names, oracle));
  HIPPOCRYPT_TRY_VOID(oracle.check_with(std::move(key), server));
  const std::size_t blocks = bundle.model.config->blocks;
  const std::size_t at_home = blocks - encryption.blocks_at_server(blocks);
  if (bundle.part && at_home > 0) {
    HIPPOCRYPT_TRY(oracle.int8, model::load_home_blocks(bundle.name, bundle.model.config,
                                                        bundle.part->weights, at_home));
  }
  return oracle;
}

Result<std::shared_ptr<const SharedModel>> SharedModel::create(
    const EncryptionConfig& encryption, model::ModelBundle bundle,
    model::ChannelResiduals residuals, protocol::ProductTransport* server,
    std::shared_ptr<protocol::HintKeeper> keeper, SharedCheckKey key) {
  HIPPOCRYPT_TRY(auto oracle, take_oracle_parts(encryption, bundle, std::move(residuals), server,
                                                std::move(keeper), std::move(key)));
  return std::make_shared<const SharedModel>(
      SharedModel{bundle.model.config, std::move(bundle.tokenizer), bundle.special,
                  model::detect_chat_style(bundle.chat_template),
                  std::make_shared<const model::ClientWeights>(std::move(bundle.model.client)),
                  std::move(oracle)});
}

}  // namespace hippocrypt::federation
