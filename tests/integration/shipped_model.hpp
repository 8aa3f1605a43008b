#pragma once
// The shipped model's inputs as a training step sees them, and its blind server.

#include <filesystem>

#include "base/random.hpp"
#include "federation/client/data/hospital_data.hpp"
#include "federation/protocol/client/encrypted_oracle.hpp"
#include "federation/protocol/in_process_transport.hpp"
#include "federation/protocol/server/product_service.hpp"
#include "model/core/model_fingerprint.hpp"
#include "model/files/hf_model.hpp"
#include "model/lora/lora_adapter.hpp"
#include "model/tokenizer/tokenizer_json.hpp"
#include "model/transformer/transformer.hpp"
#include "tests/support/blind_service.hpp"
#include "tests/support/paths.hpp"

namespace hippocrypt::test_support {

inline const std::filesystem::path data_folder = in_source("data");

/// The first sixteen training patients of a hospital, packed.
inline model::Batch first_patients(const model::ModelConfig& config) {
  const auto folder = data_folder / "model";
  const auto tokenizer = model::read_tokenizer_json(folder / "tokenizer.json").value();
  const auto special = model::load_special_token_ids(folder).value();
  const auto data =
      federation::make_hospital_data(
          notes::read_notes(data_folder / "hospitals" / "northgate.jsonl").value(), "northgate",
          {tokenizer, special}, {}, federation::PrivacyUnit::patient, config->max_context, 4096)
          .value();
  model::Batch batch;
  for (std::size_t i = 0; i < 16; ++i) {
    federation::append_sequences(batch, data.train[i].sequences, 1);
  }
  return batch;
}

/// Orthonormal A and a small random B, so that the gradients of both mean something.
inline model::LoraAdapter busy_adapter(const model::ModelConfig& config) {
  model::LoraLiteral literal;
  literal.targets = {model::LoraTarget::q,   model::LoraTarget::k,    model::LoraTarget::v,
                     model::LoraTarget::o,   model::LoraTarget::gate, model::LoraTarget::up,
                     model::LoraTarget::down};
  auto adapter = model::initial_adapter(config, model::LoraConfig::create(literal, config).value(),
                                        model::LoraInit::orthonormal, 1);
  SeededSequence random{2, "B"};
  for (std::size_t block = 0; block < adapter.blocks(); ++block) {
    for (std::size_t i = 0; i < adapter.shapes().size(); ++i) {
      for (float& value : adapter.at(block, i).b.values()) {
        value = static_cast<float>(0.01 * random.normal());
      }
    }
  }
  return adapter;
}

/// An encrypted oracle with a blind server in this process.
class BlindProducts {
 public:
  BlindProducts(const model::Model& model, const crypto::Params& params)
      : transport_{serve(model, params)},
        oracle_{protocol::ServerSetup::fetch(transport_, params, model.config).value(),
                transport_,
                random_,
                {0, params.ring_dim()}} {}
  model::LinearOracle& oracle() { return oracle_; }

 private:
  static std::shared_ptr<const protocol::ProductService> serve(const model::Model& model,
                                                               const crypto::Params& params) {
    crypto::MaskNonce nonce;
    SystemRandom{}.fill(nonce);
    const auto fingerprint = model::model_fingerprint(model.config, model.base);
    return blind_service(model.config, model.base, fingerprint, params, nonce, 2).value();
  }

  SystemRandom random_;
  protocol::InProcessTransport transport_;
  protocol::EncryptedOracle oracle_;
};

}  // namespace hippocrypt::test_support
