#include "federation/protocol/client/tile_decryption.hpp"

#include <algorithm>

#include "base/byte_reader.hpp"
#include "federation/protocol/client/oracle_rows.hpp"

namespace hippocrypt::protocol {

Status decrypt_rows(const RowDecryption& how, const AnsweredTile& tile, std::size_t first,
                    crypto::LanePolysView hints, MatrixView y) {
  const std::size_t tokens = tile.token_scale.size(), rows = hints.count();
  const std::size_t row_bytes = crypto::row_bytes(how.params.wire().download_bits, tokens);
  const ByteView answer = tile.answer.subspan(first * row_bytes, rows * row_bytes);
  const auto row_scale = how.row_scale.empty() ? how.row_scale : how.row_scale.subspan(first, rows);
  if (tile.begin + tokens <= y.cols()) {
    return crypto::decrypt_tile_into(how.params, hints, answer, tile.token_scale, *tile.key,
                                     row_scale, y.columns(tile.begin, tokens), how.threads,
                                     tile.check.get());
  }
  Matrix all{rows, tokens};
  HIPPOCRYPT_TRY_VOID(crypto::decrypt_tile_into(how.params, hints, answer, tile.token_scale,
                                                *tile.key, row_scale, all.view(), how.threads,
                                                tile.check.get()));
  write_columns(all, tile.begin, y);
  return Ok{};
}

Status decrypt_streamed(const RowDecryption& how, std::span<const AnsweredTile> tiles,
                        const SiteProduct& product, HintStream& hints, crypto::HintCheck* check,
                        MatrixView y) {
  const std::size_t ring_dim = how.params.ring_dim();
  Sha256 hash;
  while (!hints.done()) {
    const auto first = static_cast<std::size_t>(hints.upcoming().first_word / ring_dim);
    HIPPOCRYPT_TRY(const auto words, hints.next());
    hash.add(raw_bytes(words));
    const std::size_t rows = std::min(words.size() / ring_dim, product.outputs - first);
    if (check != nullptr) check->add({words, rows, ring_dim});
    for (const AnsweredTile& tile : tiles) {
      HIPPOCRYPT_TRY_VOID(
          decrypt_rows(how, tile, first, {words, rows, ring_dim}, y.row_block(first, rows)));
    }
  }
  // The server had not made these hints when it sent its table.
  if (product.hint_sha256 == Hash256{} || hash.finish() == product.hint_sha256) return Ok{};
  return wrong_hint_hash();
}

}  // namespace hippocrypt::protocol
