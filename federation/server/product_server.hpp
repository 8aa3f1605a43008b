#pragma once
// The blind server that a configuration asks for.

#include <filesystem>
#include <functional>
#include <memory>
#include <string>

#include "base/long_work.hpp"
#include "base/random.hpp"
#include "federation/common/federation_config.hpp"
#include "federation/protocol/core/block_range.hpp"
#include "federation/protocol/core/frame_service.hpp"
#include "federation/protocol/core/needed_products.hpp"
#include "model/core/frozen_weights.hpp"

namespace hippocrypt::federation {

struct ProductServer {
  std::shared_ptr<const protocol::FrameService> service;
  /// Gives a hospital in this process the hints of a product where they lie.
  std::function<Result<SharedBytes>(const protocol::ProductIds&)> hints;
  std::string note;  ///< what was done to start it, for people
};

struct ServerStart {
  protocol::NeededProducts needed = {};  ///< Their weights and hints are made at the start.
  protocol::BlockRange blocks = {};      ///< this machine's, where several share the model
  bool is_remote = false;                ///< Its hospitals are other processes.
  WorkObserver observer = {};
  std::shared_ptr<RandomSource> random = {};  ///< draws the masks' nonces; null: the system
  bool may_cache = true;                      ///< false: the weights are a throwaway sample
};

/// Returns the folder that keeps a model's hints: server.hint_cache, or else one in the user's
/// cache for a model that gains_by_packing(). If it is empty, they stay in memory.
std::filesystem::path hint_folder(const ServerConfig& server, const model::ModelConfig& config);

/// Returns about the bytes of weights and hints that a server stores there.
std::uint64_t stored_server_bytes(const EncryptionConfig& encryption,
                                  const model::ModelConfig& config, const ServerStart& start);

/// Refuses a server for which they cannot fit, before its model is converted. Errors:
/// limit_exceeded.
Status check_server_disk(const EncryptionConfig& encryption, const ServerConfig& server,
                         const model::ModelConfig& config, const ServerStart& start);

/// Errors: those of params_of, open_product_device and Deployment::create.
Result<ProductServer> start_product_server(const EncryptionConfig& encryption,
                                           const ServerConfig& server,
                                           const model::ModelConfig& config,
                                           model::FrozenWeights weights, ServerStart start = {});

}  // namespace hippocrypt::federation
