#pragma once
// What the hospitals of one process have in common: one copy of the weights, the hints and the
// tokenizer, however many they are. A hospital by itself makes one for itself.

#include <memory>
#include <optional>

#include "federation/client/backend/oracle_factory.hpp"
#include "federation/client/data/hospital_data.hpp"
#include "federation/protocol/client/hint_store.hpp"
#include "model/source/open_model.hpp"

namespace hippocrypt::federation {

/// Says how a hospital reaches its blind server, if it has one.
struct ServerAccess {
  protocol::ProductTransport* transport = nullptr;
  std::shared_ptr<protocol::HintKeeper> hints = {};  ///< null: they come with the setup
  bool with_backward = true;                         ///< false: only forward products are asked for
  WorkObserver observer = {};
};

/// Returns what the oracles of an opened model have in common; its frozen weights are taken out of
/// `bundle`, where they stay converted. Errors: those of residuals_for, check_key_for,
/// OracleParts::create, check_with and the local layers; mismatch (the server has other weights
/// than the model, or than a hospital's part was made from).
Result<OracleParts> take_oracle_parts(const EncryptionConfig& encryption,
                                      model::ModelBundle& bundle, const ServerAccess& server = {});

/// Converts a model that was opened in float32, if the backend has a blind server. Errors: those of
/// residuals_for.
Status convert_for_server(const EncryptionConfig& encryption, model::ModelBundle& bundle);

/// Immutable once made; any number of threads may read it.
struct SharedModel {
  model::ModelConfig config;
  model::Tokenizer tokenizer;
  model::SpecialTokenIds special;
  std::optional<model::ChatStyle> chat;
  std::shared_ptr<const model::ClientWeights> weights;
  OracleParts oracle;

  /// Errors: those of take_oracle_parts.
  static Result<std::shared_ptr<const SharedModel>> create(const EncryptionConfig& encryption,
                                                           model::ModelBundle bundle,
                                                           const ServerAccess& server = {});
  /// How it turns notes into ids; the model must outlive it.
  TextCodec codec() const {
    return {.tokenizer = tokenizer,
            .special = special,
            .chat = chat,
            .is_encoder = config->is_encoder()};
  }
};

}  // namespace hippocrypt::federation
