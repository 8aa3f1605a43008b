// EncryptedOracle's products that are under way while the caller works on other tiles.

#include "base/byte_reader.hpp"
#include "federation/protocol/client/encrypted_oracle.hpp"
#include "federation/protocol/client/oracle_rows.hpp"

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
  HIPPOCRYPT_CHECK(is_whole_ && holds_hints_ && gains_.empty() &&
                   options_.scheme == Scheme::packed);
  HIPPOCRYPT_CHECK(x.rows() == setup_->product(kind).inputs && x.cols() <= tile_width(kind));
  if (!verdict_) return [this](const RowSink&) { return verdict_; };
  const auto started =
      std::make_shared<StartedTile>(StartedTile{kind, FiniteInput{std::move(x), options_.threads}});
  send_tile(*started);
  return [this, started](const RowSink& sink) {
    const Status status = finish_forward(*started, sink);
    return status ? status : conclude(status);
  };
}

void EncryptedOracle::send_tile(StartedTile& started) {
  padded_tokens_ = 0;
  started.nonce = setup_->mask_nonce(started.kind.site);
  started.sent = start_tile(started.kind, started.input.values);
  if (started.sent)
    started.sent->exchanged = launch_exchange(*started.sent, options_.tiles_in_flight > 1);
}

Result<AnsweredTile> EncryptedOracle::receive_tile(StartedTile& started) {
  if (!started.sent) return started.sent.error();
  if (started.nonce != setup_->mask_nonce(started.kind.site))
    return Error{Errc::stale, "the blind server has replaced its masks"};
  HIPPOCRYPT_TRY_VOID(fetch_held_hints(started.kind));
  if (spot_checks_) spot_checks_->begin(true);
  return answered(*started.sent, 0);
}

/// The sink works on each part while it is in the cache, and the whole product is never stored.
Status EncryptedOracle::decrypt_in_parts(const StartedTile& started, const AnsweredTile& answer,
                                         const RowSink& sink) {
  const PhaseTimer::Span span{options_.timer, "decrypt"};
  constexpr std::size_t rows_per_thread = 8 * crypto::lanes;
  const crypto::LanePolysView hints = hints_at_hand(started.kind);
  const std::size_t outputs = setup_->product(started.kind).outputs, ring_dim = hints.ring_dim();
  HIPPOCRYPT_CHECK(hints.count() == outputs);
  Matrix buffer = Matrix::for_overwrite(std::min(outputs, rows_per_thread * options_.threads),
                                        answer.token_scale.size());
  for (std::size_t first = 0; first < outputs; first += buffer.rows()) {
    const std::size_t rows = std::min(buffer.rows(), outputs - first);
    const auto words =
        hints.words().subspan(first * ring_dim, crypto::lane_polys_words(rows, ring_dim));
    const MatrixView part = buffer.view().row_block(0, rows);
    HIPPOCRYPT_TRY_VOID(
        decrypt_rows(decryption(started.kind), answer, first, {words, rows, ring_dim}, part));
    started.input.mark(part, options_.threads);
    sink(first, part);
  }
  release_mapped_pages(raw_bytes(hints.words()));
  return judge(started.kind, answer);
}

Status EncryptedOracle::finish_forward(StartedTile& started, const RowSink& sink) {
  HIPPOCRYPT_TRY_VOID(verdict_);
  Result<AnsweredTile> answer = receive_tile(started);
  for (int i = 0; i < max_refreshes && !answer && answer.error().code == Errc::stale; ++i) {
    if (started.nonce == setup_->mask_nonce(started.kind.site))
      HIPPOCRYPT_TRY_VOID(refresh_setup(started.kind));
    send_tile(started);
    answer = receive_tile(started);
  }
  if (!answer) return answer.error();
  HIPPOCRYPT_TRY_VOID(decrypt_in_parts(started, *answer, sink));
  // The answer to a question queues behind the other pending products.
  return spot_checks_ ? spot_checks_->ask(model::linear_group_count) : Status{};
}

}  // namespace hippocrypt::protocol
