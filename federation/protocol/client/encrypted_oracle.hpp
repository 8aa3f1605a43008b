#pragma once
// Products with the blind server's weights on encrypted activations
// (docs/explanation/encryption.md).
//
// The server must not learn how many tokens a step really has, so with a capacity every call sends
// the same number of tiles of the same size, whatever the data: missing tokens are zero columns,
// missing tiles are all zero. Dummy tiles are decrypted too, so that the pauses between requests
// say nothing either.
//
// Hints that the setup does not have at hand are streamed: asked for while the server multiplies,
// used for all the tiles of the product, and dropped. The product is the same to the last bit.
//
// With a check key, every answer is checked roughly and a sample exactly
// (docs/explanation/threat-model.md). A server that has been caught once is sent nothing more.

#include <functional>
#include <limits>
#include <memory>
#include <optional>
#include <utility>

#include "base/phase_timer.hpp"
#include "base/random.hpp"
#include "federation/protocol/client/hint_stream.hpp"
#include "federation/protocol/client/layer_hints.hpp"
#include "federation/protocol/client/pad_pool.hpp"
#include "federation/protocol/client/retry_tile.hpp"
#include "federation/protocol/client/server_setup.hpp"
#include "federation/protocol/client/spot_checks.hpp"
#include "federation/protocol/client/tile_decryption.hpp"
#include "federation/protocol/client/tile_exchange.hpp"
#include "federation/protocol/core/envelope.hpp"
#include "federation/protocol/core/transport.hpp"
#include "model/core/linear_oracle.hpp"

namespace hippocrypt::protocol {

struct FiniteInput;

/// Belongs to one thread; several oracles may share a ServerSetup. Transport and random source must
/// outlive it.
class EncryptedOracle final : public model::LinearOracle {
 public:
  /// Without a capacity, calls of up to so many tokens have pads made ahead for their number.
  static constexpr std::size_t most_few_tokens = 16;
  /// How often one product may find that the server has replaced its masks.
  static constexpr int max_refreshes = 2;

  /// With this capacity, each call has room for the power of two at or above its tokens.
  static constexpr std::size_t rounded_capacity = std::numeric_limits<std::size_t>::max();

  struct Options {
    /// Every call sends ceil(capacity_tokens / tile_tokens) full
    /// tiles. 0: as many tiles as the input needs, the last one partial. That shows the number of
    /// tokens: only for what is not private. See also rounded_capacity.
    std::size_t capacity_tokens = 0;
    /// 1 to the parameters' ring dimension. A product whose answer would not fit a message uses
    /// the most that do.
    std::size_t tile_tokens = 0;
    /// Exchanges under way at once: with 2 or more, the client encrypts the next tile while the
    /// server multiplies the last, and the transport is called from several threads.
    std::size_t tiles_in_flight = 2;
    /// Memory for pads made ahead (pad_pool.hpp), on a thread of their own that uses the random
    /// source too; 0: none.
    std::size_t pad_bytes = 0;
    /// scalar: the LWE scheme for comparison, in tiles of at most max_scalar_tokens, without pads.
    Scheme scheme = Scheme::packed;
    /// Share the encryption and the decryption of each tile; what is sent does not depend on them.
    std::size_t threads = 1;
    /// Receives the time of "encrypt", "product" (the transport's) and "decrypt", unless null.
    PhaseTimer* timer = nullptr;
    /// The setup has passed its check(). Null: the server is believed, as the answers of the scalar
    /// scheme always are.
    std::shared_ptr<const CheckKey> check_key = {};
  };

  EncryptedOracle(std::shared_ptr<const ServerSetup> setup, ProductTransport& transport,
                  RandomSource& random, Options options);

  /// As in model::LinearOracle, and out_of_range (an unknown site, more tokens than the capacity,
  /// no tokens when the capacity is 0), unsupported and limit_exceeded (a peer's frame),
  /// and whatever Errc the server's
  /// error_reply names. Nothing is sent when x is refused. A failed call may have sent some of its
  /// tiles: it is safe to call again, as every tile gets a fresh secret. When the server has
  /// replaced its masks, the setup is fetched again and the call repeated. Streamed hints can
  /// also give mismatch (not those that the table states) and malformed. A failed check gives
  /// tampered, and masks that the server should have replaced give limit_exceeded.
  Result<Matrix> forward(model::LinearSite site, ConstMatrixView x) override;
  /// Needs hold_hints() and the packed scheme with the guaranteed scale. The exact check of a
  /// product is judged up to four products later.
  PendingProduct start_forward(model::LinearSite site, Matrix x) override;

  /// While this is on, streamed hints stay in memory until another layer's are needed.
  void hold_hints(bool is_on) {
    holds_hints_ = is_on;
    held_hints_ = {};
  }

  /// The exact adjoint of the quantised forward: row scales are
  /// applied before encryption.
  Result<Matrix> backward(model::LinearSite site, ConstMatrixView dy) override;
  /// Within `work`, zeros are sent in place of each column that is not finite, and its product is
  /// NaN. No product waits for its exact check, whose error comes at the end.
  Status run_whole(const std::function<Status()>& work) override;
  /// From then on a token that fails the rough check under a larger scale counts as wrapped, not as
  /// a lie. Errors: unsupported (there is no check key), those of `work`.
  Status calibrate(const std::function<Status()>& work) override;
  void set_units(std::span<const std::size_t> tokens) override {
    units_.assign(tokens.begin(), tokens.end());
  }
  const WrapCounts& wraps() const { return wraps_; }
  /// Errors: tampered, once the server has been caught.
  const Status& verdict() const { return verdict_; }

  /// Is told the weights of each matrix after its product. Its error becomes that of the call.
  using ProductListener = std::function<Status(double weights)>;
  void set_listener(ProductListener listener) { listener_ = std::move(listener); }

  /// Training and evaluation may have different capacities.
  void set_capacity(std::size_t tokens) { options_.capacity_tokens = tokens; }
  Status run_unpadded(const std::function<Status()>& work) override;

  /// Bytes given to the transport for products, checks and streamed hints, with repeated attempts.
  std::uint64_t bytes_up() const {
    return bytes_up_ + (spot_checks_ ? spot_checks_->bytes_up() : 0);
  }
  /// Bytes that came back.
  std::uint64_t bytes_down() const {
    return bytes_down_ + (spot_checks_ ? spot_checks_->bytes_down() : 0);
  }
  /// Tiles sent, each counted once however often it was tried.
  std::uint64_t requests() const { return requests_; }
  /// Null without pad_bytes.
  const PadPool* pads() const { return pads_.get(); }

 private:
  /// Takes a tile's answer, which starts at column `begin`.
  using TileTaker = std::function<Status(PendingTile& tile, std::size_t begin)>;
  struct StartedTile;
  void send_tile(StartedTile& started);
  Result<AnsweredTile> receive_tile(StartedTile& started);
  Status decrypt_in_parts(const StartedTile& started, const AnsweredTile& answer,
                          const RowSink& sink);
  Status finish_forward(StartedTile& started, const RowSink& sink);
  Status fetch_held_hints(const TileKind& kind);
  crypto::LanePolysView hints_at_hand(const TileKind& kind) const;
  std::future<Exchanged> launch_exchange(const PendingTile& tile, bool on_a_thread);

  Status check_input(model::LinearSite site, std::size_t rows_wanted, ConstMatrixView x) const;
  Result<Matrix> call_product(const TileKind& kind, ConstMatrixView x);
  Status conclude(Status status);

  Result<Matrix> scaled_product(const TileKind& kind, ConstMatrixView x);
  Result<Matrix> checked_product(const TileKind& kind, ConstMatrixView x);
  Result<Matrix> product(const TileKind& kind, ConstMatrixView x);
  /// Whether the product's hints are not at hand, and wanted.
  bool streams(const TileKind& kind) const;
  Result<Matrix> streamed_product(const TileKind& kind, ConstMatrixView x);
  Status run_tiles(const TileKind& kind, ConstMatrixView x, const TileTaker& take);
  Status run_tiles_once(const TileKind& kind, ConstMatrixView x, std::size_t& done,
                        const TileTaker& take);
  std::size_t tile_width(const TileKind& kind) const;
  bool has_fixed_capacity() const;
  /// Returns the tokens with their padding, before a fixed capacity fills the last tile.
  std::size_t covered_tokens(std::size_t tokens) const;
  Result<PendingTile> start_tile(const TileKind& kind, ConstMatrixView x);
  Result<crypto::TileOpener> encrypt_packed(const TileKind& kind, ConstMatrixView x,
                                            FrameInPlace& frame, crypto::RoughCheck* check);
  Status finish_tile(PendingTile& tile, std::size_t begin, Matrix& y);
  Result<AnsweredTile> answered(PendingTile& tile, std::size_t begin);
  RowDecryption decryption(const TileKind& kind) const;
  Status decrypt_with(HintStream& hints, const TileKind& kind, std::span<const AnsweredTile> tiles,
                      Matrix& y);
  Status judge(const TileKind& kind, const AnsweredTile& tile);
  Status refresh_setup(const TileKind& kind);
  void renew_pads();

  std::shared_ptr<const ServerSetup> setup_;
  ProductTransport& transport_;
  RandomSource& random_;
  Options options_;
  std::unique_ptr<PadPool> pads_;
  std::size_t padded_tokens_ = 0;                 ///< of the pads of the product under way
  std::uint64_t pad_connections_ = 0;             ///< the transport's count when the pool was made
  std::optional<crypto::MaskNonce> spent_nonce_;  ///< by this hospital's own count
  std::optional<SpotChecks> spot_checks_;         ///< there if answers are checked
  Status verdict_;
  ProductListener listener_;
  LayerHints held_hints_;
  bool holds_hints_ = false;
  bool is_whole_ = false;  ///< run_whole() is under way
  std::optional<crypto::LweSecret> scalar_secret_;
  std::uint64_t bytes_up_ = 0, bytes_down_ = 0, requests_ = 0;

  std::vector<double> gains_;  ///< of the checked scale, for every product; empty: it is not used
  bool is_calibrating_ = false;
  double gain_ = 1;                    ///< of the tiles under way
  std::vector<std::uint8_t> wrapped_;  ///< for each of their tokens
  std::vector<std::size_t> units_;
  WrapCounts wraps_;
};

}  // namespace hippocrypt::protocol
