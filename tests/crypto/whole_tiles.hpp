#pragma once
// Encrypts and decrypts tiles on one thread, into buffers of their own.

#include <utility>
#include <vector>

#include "crypto/client/tile_cipher.hpp"

namespace hippocrypt::crypto {

inline Result<EncryptedTile> encrypt_tile(const Params& params, TilePads pads, RowNormBounds bounds,
                                          ConstMatrixView x) {
  Bytes body(tile_body_bytes(params, x.rows(), x.cols()));
  HIPPOCRYPT_TRY(TileOpener opener, encrypt_tile_into(params, std::move(pads), bounds, x, body, 1));
  return EncryptedTile{std::move(body), std::move(opener.token_scale), std::move(opener.key)};
}

inline Result<Matrix> decrypt_tile(const Params& params, LanePolysView hints, ByteView answer,
                                   const std::vector<double>& token_scale, ResponseKey key) {
  Matrix y{hints.count(), token_scale.size()};
  HIPPOCRYPT_TRY_VOID(decrypt_tile_into(params, hints, answer, token_scale, key, {}, y.view(), 1));
  return y;
}

}  // namespace hippocrypt::crypto
