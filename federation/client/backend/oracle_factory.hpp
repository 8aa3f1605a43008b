#pragma once
// The oracle that a configuration asks for, with what it needs to live.

#include <functional>
#include <memory>

#include "base/random.hpp"
#include "federation/client/backend/own_check_key.hpp"
#include "federation/common/federation_config.hpp"
#include "federation/protocol/client/retry_tile.hpp"
#include "federation/protocol/client/server_setup.hpp"
#include "federation/protocol/core/transport.hpp"
#include "hippocrypt/notice.hpp"
#include "model/core/weights.hpp"
#include "model/linear/channel_residuals.hpp"
#include "model/linear/plain_oracle.hpp"
#include "model/source/open_model.hpp"

namespace hippocrypt::federation {

/// What HospitalOracle::create() takes to make up for int8 weights, from a model whose frozen
/// weights are still there; empty for plain-fp32 and where `exact_channels` is 0. Errors: those of
/// find_channel_residuals.
Result<model::ChannelResiduals> residuals_for(const EncryptionConfig& encryption,
                                              const model::Model& model, std::size_t threads,
                                              const model::SequenceFrame& frame = {});

/// The same of a model as it was opened; a hospital's part and a converted model have them
/// with them, and a packed model needs none. Errors: also mismatch (a part that was made for
/// another number of exact channels).
Result<model::ChannelResiduals> residuals_for(const EncryptionConfig& encryption,
                                              const model::ModelBundle& bundle,
                                              std::size_t threads);

/// What the oracles of one model have in common, immutable and shared: exact weights, packed
/// weights, int8 weights or the server's setup, of which one is there (the last two for a split
/// model), and residuals, unless there are none.
struct OracleParts {
  std::shared_ptr<const model::BaseWeights> base = {};
  std::shared_ptr<const model::PackedWeights> packed = {};
  std::shared_ptr<const model::Int8Weights> int8 = {};
  std::shared_ptr<const protocol::ServerSetup> setup = {};
  std::shared_ptr<const model::ChannelResiduals> residuals = {};
  SharedCheckKey check_key = {};
  std::shared_ptr<GradientEngine> engine = {};  ///< stands in for all of the above
  /// Beside `setup`, a large decoder has its local layers here instead of in `int8`.
  std::shared_ptr<const model::PackedWeights> packed_layers = {};

  /// Only a local backend needs `base`. `residuals` make up for what int8 takes from some channels.
  /// With a keeper the setup comes without hints, and those from it. `weights` as of
  /// protocol::ServerSetup::fetch. Errors: those of fetching the setup; unavailable without a
  /// server.
  static Result<OracleParts> create(const EncryptionConfig& encryption,
                                    const model::ModelConfig& config, model::BaseWeights base,
                                    protocol::ProductTransport* server,
                                    model::ChannelResiduals residuals,
                                    std::shared_ptr<protocol::HintKeeper> keeper = {},
                                    const Hash256& weights = {});
  /// Holds the setup against `key`, as the oracles then do with the answers; a null key changes
  /// nothing. Errors: tampered.
  Status check_with(SharedCheckKey key, const protocol::ProductTransport* server);
};

/// Owns one LinearOracle: plain over the weights given, or encrypted over a transport.
class HospitalOracle {
 public:
  /// Of parts made for the same configuration. `server` is needed with the encrypted oracles and
  /// must outlive the object. `threads` multiply, or encrypt; they do not change a result. `random`
  /// encrypts; null: the operating system's.
  static std::unique_ptr<HospitalOracle> create(const EncryptionConfig& encryption,
                                                const OracleParts& parts,
                                                protocol::ProductTransport* server,
                                                std::size_t threads,
                                                std::shared_ptr<StepRandom> random = {});
  virtual ~HospitalOracle() = default;
  virtual model::LinearOracle& get() = 0;
  /// Tokens that every product sends from now on, whatever the data; no effect on plain oracles.
  virtual void set_capacity(std::size_t /*tokens*/) {}
  /// Is told the weights of each matrix that the blind server has multiplied by, and may end the
  /// work with an error. It has no effect on plain oracles.
  using ProductListener = std::function<Status(double weights)>;
  virtual void set_listener(const ProductListener& /*listener*/) {}
  /// While this is on, hints that are not stored stay in memory until another layer's are needed.
  virtual void hold_hints(bool /*is_on*/) {}
  virtual std::uint64_t bytes_up() const { return 0; }
  virtual std::uint64_t bytes_down() const { return 0; }
  /// Errors: tampered, once the blind server has failed a check; what has ended a worker.
  virtual Status verdict() const { return {}; }
  /// What the checked scale has cost so far.
  virtual protocol::WrapCounts wraps() const { return {}; }
  /// Adds what decides the products, apart from the noise of the encryption.
  virtual void identify(Sha256& hash) const = 0;
};

/// Adds what identify() adds for plain-int8 on the model at `spec` where that is not packed. It
/// reads the model one layer at a time. Errors: those of open_weights.
Status identify_unpacked(const EncryptionConfig& encryption, const std::string& spec, Sha256& hash);

/// Returns a warning if the checked scale has dropped enough products to matter.
std::optional<Notice> wrap_warning(const HospitalOracle& oracle);

}  // namespace hippocrypt::federation
