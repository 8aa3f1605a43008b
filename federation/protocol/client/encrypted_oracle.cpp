#include "federation/protocol/client/encrypted_oracle.hpp"

#include <algorithm>
#include <bit>
#include <deque>
#include <optional>

#include <utility>
#include "base/byte_reader.hpp"
#include "crypto/lwe/core/lwe_params.hpp"
#include "federation/protocol/client/oracle_rows.hpp"
#include "federation/protocol/core/tile_size.hpp"

namespace hippocrypt::protocol {
namespace {

/// Pieces of hints under way at once beside a product.
constexpr std::size_t hint_pieces_in_flight = 8;
/// From so many tokens on, mapping the hints again costs nothing beside their product.
constexpr std::size_t least_releasing_tokens = 128;

Matrix times_rows(Matrix x, std::span<const float> scale) {
  for (std::size_t r = 0; r < x.rows(); ++r) {
    for (float& value : x.row(r)) value *= scale[r];
  }
  return x;
}

}  // namespace

EncryptedOracle::EncryptedOracle(std::shared_ptr<const ServerSetup> setup,
                                 ProductTransport& transport, RandomSource& random, Options options)
    : setup_{std::move(setup)},
      transport_{transport},
      random_{random},
      options_{std::move(options)} {
  HIPPOCRYPT_CHECK(setup_ != nullptr);
  HIPPOCRYPT_CHECK(options_.tile_tokens >= 1 &&
                   options_.tile_tokens <= setup_->params().ring_dim());
  HIPPOCRYPT_CHECK(options_.tiles_in_flight >= 1 && options_.threads >= 1);
  if (options_.scheme == Scheme::scalar) {
    HIPPOCRYPT_CHECK(options_.tile_tokens <= max_scalar_tokens && options_.pad_bytes == 0);
    scalar_secret_.emplace(crypto::LweSecret::sample(random));
  } else if (options_.check_key) {
    spot_checks_.emplace(*options_.check_key, transport, random);
  }
  renew_pads();
}

/// Drops all pads that were made ahead.
void EncryptedOracle::renew_pads() {
  if (options_.pad_bytes == 0) return;
  pad_connections_ = transport_.connections();
  pads_ = std::make_unique<PadPool>(setup_, random_, options_.pad_bytes);
}

Result<Matrix> EncryptedOracle::product(const TileKind& kind, ConstMatrixView x) {
  // Under replaced masks the hints are streamed, which fetches the setup again.
  const Status held = fetch_held_hints(kind);
  if (!held && held.error().code != Errc::stale) return held.error();
  if (streams(kind)) return streamed_product(kind, x);
  Matrix y = Matrix::for_overwrite(setup_->product(kind).outputs, x.cols());
  HIPPOCRYPT_TRY_VOID(run_tiles(
      kind, x, [&](PendingTile& tile, std::size_t begin) { return finish_tile(tile, begin, y); }));
  if (x.cols() >= least_releasing_tokens)
    release_mapped_pages(raw_bytes(setup_->product(kind).hints.words()));
  return y;
}

bool EncryptedOracle::streams(const TileKind& kind) const {
  return options_.scheme == Scheme::packed && hints_at_hand(kind).count() == 0;
}

crypto::LanePolysView EncryptedOracle::hints_at_hand(const TileKind& kind) const {
  const SiteProduct& product = setup_->product(kind);
  return product.has_hints() ? product.hints : held_hints_.find(kind);
}

Status EncryptedOracle::fetch_held_hints(const TileKind& kind) {
  if (!holds_hints_ || !streams(kind)) return {};
  HintStream hints{transport_, hint_pieces(*setup_, kind), hint_pieces_in_flight};
  Status status = held_hints_.read(*setup_, kind, hints, options_.check_key.get(), transport_);
  bytes_up_ += hints.bytes_up();
  bytes_down_ += hints.bytes_down();
  return status;
}

/// Hints come in while the server multiplies and serve all the tiles, whose answers wait for them.
Result<Matrix> EncryptedOracle::streamed_product(const TileKind& kind, ConstMatrixView x) {
  for (int refreshes = 0;; ++refreshes) {
    Matrix y = Matrix::for_overwrite(setup_->product(kind).outputs, x.cols());
    HintStream hints{transport_, hint_pieces(*setup_, kind), hint_pieces_in_flight};
    std::vector<AnsweredTile> tiles;
    std::size_t done = 0;
    Status status =
        run_tiles_once(kind, x, done, [&](PendingTile& tile, std::size_t begin) -> Status {
          HIPPOCRYPT_TRY(tiles.emplace_back(), answered(tile, begin));
          return Ok{};
        });
    if (status) status = decrypt_with(hints, kind, tiles, y);
    if (status) return y;
    if (status.error().code != Errc::stale || refreshes == max_refreshes) return status.error();
    HIPPOCRYPT_TRY_VOID(refresh_setup(kind));
    if (!streams(kind)) return product(kind, x);
  }
}

/// All tiles in their order. When the masks have been replaced, those that are left are sent anew.
Status EncryptedOracle::run_tiles(const TileKind& kind, ConstMatrixView x, const TileTaker& take) {
  std::size_t done = 0;
  for (int refreshes = 0;; ++refreshes) {
    Status status = run_tiles_once(kind, x, done, take);
    if (status || status.error().code != Errc::stale || refreshes == max_refreshes) return status;
    HIPPOCRYPT_TRY_VOID(refresh_setup(kind));
  }
}

/// The tokens of a tile whose answer fits a message.
std::size_t EncryptedOracle::tile_width(const TileKind& kind) const {
  return protocol::tile_width(options_.scheme, setup_->product(kind).outputs, options_.tile_tokens);
}

bool EncryptedOracle::has_fixed_capacity() const {
  return options_.capacity_tokens != 0 && options_.capacity_tokens != rounded_capacity;
}

std::size_t EncryptedOracle::covered_tokens(std::size_t tokens) const {
  if (options_.capacity_tokens == rounded_capacity) return std::bit_ceil(tokens);
  return std::max(options_.capacity_tokens, tokens);
}

Status EncryptedOracle::run_unpadded(const std::function<Status()>& work) {
  // The padding must come back even if `work` throws.
  struct CapacityGuard {
    std::size_t& capacity;
    std::size_t padded;
    ~CapacityGuard() { capacity = padded; }
  };
  const CapacityGuard guard{options_.capacity_tokens, std::exchange(options_.capacity_tokens, 0)};
  return work();
}

/// From tile `done`, which counts those that were taken.
Status EncryptedOracle::run_tiles_once(const TileKind& kind, ConstMatrixView x, std::size_t& done,
                                       const TileTaker& take) {
  const bool constant = has_fixed_capacity();
  const std::size_t width = tile_width(kind);
  const std::size_t covered = covered_tokens(x.cols());
  const std::size_t tiles = (covered + width - 1) / width;
  // A few tokens at a time come again and again, as when text is generated; other partial tiles are
  // of any size, and pads for them would hardly ever fit.
  const bool few = !constant && covered <= std::min(most_few_tokens, width);
  padded_tokens_ = few ? covered : width;
  if (!setup_->product(kind).has_hints()) padded_tokens_ = 0;  // pads would need its hints
  if (pads_ && padded_tokens_ != 0)
    pads_->begin({kind.site, kind.direction, tiles, padded_tokens_});

  std::deque<PendingTile> pending;
  const auto finish_oldest = [&]() -> Status {
    HIPPOCRYPT_TRY_VOID(take(pending.front(), done * width));
    pending.pop_front();
    ++done;
    return Ok{};
  };
  for (std::size_t tile = done; tile < tiles; ++tile) {
    const std::size_t rest = std::min(width, covered - tile * width);
    Matrix store;
    const ConstMatrixView columns = padded_columns(x, tile * width, constant ? width : rest, store);
    HIPPOCRYPT_TRY(PendingTile started, start_tile(kind, columns));
    if (pending.size() == options_.tiles_in_flight) HIPPOCRYPT_TRY_VOID(finish_oldest());
    // With nothing to overlap a thread would only cost.
    const bool alone = tiles == 1 || options_.tiles_in_flight == 1;
    started.exchanged = launch_exchange(started, !alone);
    pending.push_back(std::move(started));
  }
  while (!pending.empty()) HIPPOCRYPT_TRY_VOID(finish_oldest());
  return Ok{};
}

std::future<Exchanged> EncryptedOracle::launch_exchange(const PendingTile& tile, bool on_a_thread) {
  return launch(on_a_thread, [this, frame = tile.frame] {
    const PhaseTimer::Span span{options_.timer, "product"};
    return exchange(transport_, frame);
  });
}

/// Its ciphertext in the body of `frame`.
Result<crypto::TileOpener> EncryptedOracle::encrypt_packed(const TileKind& kind, ConstMatrixView x,
                                                           FrameInPlace& frame,
                                                           crypto::RoughCheck* check) {
  const crypto::Params& params = setup_->params(kind.direction);
  crypto::RowNormBounds bounds = setup_->product(kind).bounds;
  bounds.max_l2 /= gain_;
  std::optional<crypto::TilePads> pads;
  // A machine that is restored from a snapshot has old pads, and must connect again.
  if (pads_ && transport_.connections() != pad_connections_) renew_pads();
  if (pads_ && x.cols() == padded_tokens_) pads = pads_->take();
  if (pads) {
    return crypto::encrypt_tile_into(params, std::move(*pads), bounds, x, frame.body(),
                                     options_.threads, check);
  }
  return crypto::encrypt_tile_into(params, setup_->masks(kind), bounds, x,
                                   crypto::OneTimeSecret::sample(params, random_), random_,
                                   frame.body(), options_.threads, check);
}

Result<PendingTile> EncryptedOracle::start_tile(const TileKind& kind, ConstMatrixView x) {
  const PhaseTimer::Span span{options_.timer, "encrypt"};
  const crypto::Params& params = setup_->params(kind.direction);
  const SiteProduct& product = setup_->product(kind);
  const bool packed = options_.scheme == Scheme::packed;
  const ProductRequest request{
      setup_->ids(kind, ++requests_), static_cast<std::uint32_t>(x.rows()),
      static_cast<std::uint32_t>(x.cols()),
      packed ? static_cast<std::uint8_t>(params.wire().upload_bits) : scalar_bits, options_.scheme};
  if (!packed) {
    HIPPOCRYPT_TRY(crypto::LweTile tile,
                   crypto::lwe_encrypt(*scalar_secret_, product.bounds, x, random_));
    return PendingTile{request,
                       SharedBytes{encode(request, tile.body)},
                       std::move(tile.token_scale),
                       std::nullopt,
                       {}};
  }
  HIPPOCRYPT_TRY(const bool masks_serve, setup_->take_tile(kind.site));
  if (!masks_serve) {
    spent_nonce_ = request.ids.mask_nonce;
    return Error{Errc::stale, "the blind server's masks are used up"};
  }
  std::unique_ptr<crypto::RoughCheck> check;
  if (spot_checks_) {
    check = std::make_unique<crypto::RoughCheck>(options_.check_key->product(kind).vectors,
                                                 x.cols(), options_.threads);
  }
  FrameInPlace frame =
      encode_in_place(request, crypto::tile_body_bytes(params, x.rows(), x.cols()));
  HIPPOCRYPT_TRY(crypto::TileOpener opener, encrypt_packed(kind, x, frame, check.get()));
  return PendingTile{request,
                     SharedBytes{std::move(frame.bytes)},
                     std::move(opener.token_scale),
                     std::move(opener.key),
                     {},
                     std::move(check)};
}

/// Waits for the tile's answer, which starts at column `begin`.
Result<AnsweredTile> EncryptedOracle::answered(PendingTile& tile, std::size_t begin) {
  const Exchanged exchanged = tile.exchanged.get();
  bytes_up_ += exchanged.bytes_up;
  bytes_down_ += exchanged.bytes_down;
  if (!exchanged.reply) return exchanged.reply.error();
  const bool packed = options_.scheme == Scheme::packed;
  const crypto::WireFormat wire = setup_->params(tile.request.ids.direction).wire();
  HIPPOCRYPT_TRY(const ByteView answer,
                 open_reply(**exchanged.reply, tile.request,
                            setup_->product(kind_of(tile.request.ids)).outputs,
                            packed ? wire.download_bits : scalar_bits));
  if (spot_checks_) HIPPOCRYPT_TRY_VOID(spot_checks_->add(tile, answer, wire));
  return AnsweredTile{
      std::move(tile.token_scale), std::move(tile.key), *exchanged.reply, answer, begin,
      std::move(tile.check)};
}

RowDecryption EncryptedOracle::decryption(const TileKind& kind) const {
  const bool forward = kind.direction == Direction::forward;
  return {setup_->params(kind.direction),
          forward ? setup_->at(kind.site).row_scale : std::span<const float>{}, options_.threads};
}

Status EncryptedOracle::decrypt_with(HintStream& hints, const TileKind& kind,
                                     std::span<const AnsweredTile> tiles, Matrix& y) {
  const PhaseTimer::Span span{options_.timer, "decrypt"};
  std::optional<crypto::HintCheck> check;
  if (spot_checks_) check.emplace(options_.check_key->product(kind).vectors, setup_->masks(kind));
  Status status = decrypt_streamed(decryption(kind), tiles, setup_->product(kind), hints,
                                   check ? &*check : nullptr, y.view());
  bytes_up_ += hints.bytes_up();
  bytes_down_ += hints.bytes_down();
  if (!status) return status;
  if (check && !check->passes()) return caught_server(transport_, kind.site, "wrong hints");
  for (const AnsweredTile& tile : tiles) HIPPOCRYPT_TRY_VOID(judge(kind, tile));
  return {};
}

/// The tile has been decrypted.
Status EncryptedOracle::judge(const TileKind& kind, const AnsweredTile& tile) {
  const crypto::Params& params = setup_->params(kind.direction);
  if (gain_ > 1) {
    tile.check->mark_failures(params, std::span{wrapped_}.subspan(tile.begin));
    return {};
  }
  if (!tile.check || tile.check->passes(params)) return {};
  return caught_server(transport_, kind.site, "a wrong product");
}

/// Writes what the tile's answer gives to y, from column `begin`.
Status EncryptedOracle::finish_tile(PendingTile& tile, std::size_t begin, Matrix& y) {
  const TileKind kind = kind_of(tile.request.ids);
  HIPPOCRYPT_TRY(const AnsweredTile answer, answered(tile, begin));
  if (streams(kind)) {
    HintStream hints{transport_, hint_pieces(*setup_, kind), hint_pieces_in_flight};
    return decrypt_with(hints, kind, {&answer, 1}, y);
  }
  const PhaseTimer::Span span{options_.timer, "decrypt"};
  const SiteProduct& product = setup_->product(kind);
  const RowDecryption how = decryption(kind);
  if (options_.scheme == Scheme::packed) {
    HIPPOCRYPT_TRY_VOID(decrypt_rows(how, answer, 0, hints_at_hand(kind), y.view()));
    return judge(kind, answer);
  }
  HIPPOCRYPT_TRY(Matrix all, crypto::lwe_decrypt(*scalar_secret_, answer.answer, product.outputs,
                                                 answer.token_scale));
  if (!how.row_scale.empty()) all = times_rows(std::move(all), how.row_scale);
  write_columns(all, begin, y.view());
  return Ok{};
}

/// After the server has replaced its masks, or should have. Errors: those of fetch_again and
/// CheckKey::check, mismatch (the weights are others too), limit_exceeded (the masks are used up).
Status EncryptedOracle::refresh_setup(const TileKind& kind) {
  HIPPOCRYPT_TRY(auto fresh, setup_->fetch_again(transport_));
  if (fresh->model_fingerprint() != setup_->model_fingerprint() || !fresh->contains(kind.site)) {
    return Error{Errc::mismatch,
                 "the server changed its weights during the run; start the run again"};
  }
  if (fresh->mask_nonce(kind.site) == spent_nonce_) {
    return Error{Errc::limit_exceeded,
                 transport_.server_name(kind.site.block) + " has not replaced its masks after " +
                     std::to_string(fresh->params().max_tiles_per_nonce()) +
                     " tiles, the most that are safe with " + fresh->params().name() +
                     "; ask its operator to restart it with an empty server.hint_cache"};
  }
  if (options_.check_key) HIPPOCRYPT_TRY_VOID(options_.check_key->check(*fresh, transport_));
  setup_ = std::move(fresh);
  held_hints_ = {};
  renew_pads();
  return Ok{};
}

}  // namespace hippocrypt::protocol
