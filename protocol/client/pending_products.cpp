// EncryptedOracle's products that are under way while the caller works on other tiles.

#include "base/byte_reader.hpp"
#include "protocol/client/encrypted_oracle.hpp"
#include "protocol/client/oracle_rows.hpp"

namespace hippocrypt::protocol {

struct EncryptedOracle::StartedTile {
  TileKind kind;
  FiniteInput input;  ///< It is encrypted again, with a new secret, if the masks are replaced.
  crypto::MaskNonce nonce{};
  Result<PendingTile> sent = PendingTile{};
};

model::LinearOracle::PendingProduct EncryptedOracle::start_forward(model::LinearSite site,
                                                                   Matrix x) {
  const TileKind kind{site, Direction::forward};
  HIPPOCRYPT_CHECK(is_whole_ && gains_.empty() && options_.scheme == Scheme::packed);
  HIPPOCRYPT_CHECK(x.rows() == setup_->product(kind).inputs && x.cols() <= tile_width(kind));
  if (!verdict_) return [error = verdict_.error()] { return error; };
  const auto started =
      std::make_shared<StartedTile>(StartedTile{kind, FiniteInput{std::move(x), options_.threads}});
  send_tile(*started);
  return [this, started]() -> Result<Matrix> {
    Result<Matrix> y = finish_forward(*started);
    if (!y) return conclude(y.error()).error();
    return y;
  };
}

void EncryptedOracle::send_tile(StartedTile& started) {
  padded_tokens_ = 0;
  started.nonce = setup_->mask_nonce(started.kind.site);
  started.sent = start_tile(started.kind, started.input.values);
  if (started.sent)
    started.sent->exchanged = launch_exchange(*started.sent, options_.tiles_in_flight > 1);
}

Result<Matrix> EncryptedOracle::receive_tile(StartedTile& started) {
  if (!started.sent) return started.sent.error();
  if (started.nonce != setup_->mask_nonce(started.kind.site))
    return Error{Errc::stale, "the blind server has replaced its masks"};
  HIPPOCRYPT_TRY_VOID(fetch_held_hints(started.kind));
  const SiteProduct& product = setup_->product(started.kind);
  if (spot_checks_) spot_checks_->begin(true);
  Matrix y = Matrix::for_overwrite(product.outputs, started.input.values.cols());
  HIPPOCRYPT_TRY_VOID(finish_tile(*started.sent, 0, y));
  release_mapped_pages(raw_bytes(product.hints.words()));
  return y;
}

Result<Matrix> EncryptedOracle::finish_forward(StartedTile& started) {
  HIPPOCRYPT_TRY_VOID(verdict_);
  Result<Matrix> y = receive_tile(started);
  for (int i = 0; i < max_refreshes && !y && y.error().code == Errc::stale; ++i) {
    if (started.nonce == setup_->mask_nonce(started.kind.site))
      HIPPOCRYPT_TRY_VOID(refresh_setup(started.kind));
    send_tile(started);
    y = receive_tile(started);
  }
  if (!y) return y;
  started.input.mark(y->view(), 0, options_.threads);
  // The answer to a question queues behind the other pending products.
  if (spot_checks_) HIPPOCRYPT_TRY_VOID(spot_checks_->ask(model::linear_group_count));
  if (listener_)
    HIPPOCRYPT_TRY_VOID(listener_(static_cast<double>(started.input.values.rows() * y->rows())));
  return y;
}

}  // namespace hippocrypt::protocol
