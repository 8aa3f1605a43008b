#pragma once
// Encryption of one tile of tokens and decryption of the server's answer
// (docs/explanation/encryption.md). A tile is (features, T) with T ≤ N; feature j is the polynomial
// Σ_t round(D_t·x[j][t])·X^t.

#include <span>
#include <vector>

#include "base/bytes.hpp"
#include "base/matrix.hpp"
#include "crypto/client/one_time_secret.hpp"
#include "crypto/client/tile_pads.hpp"
#include "crypto/core/lane_polys.hpp"

namespace hippocrypt::crypto {

class RoughCheck;

/// Public facts about one weight matrix that bound its products: max over rows of ‖W_i‖₂ and
/// ‖W_i‖₁, of the int8 values.
struct RowNormBounds {
  double max_l2 = 0;
  double max_l1 = 0;
  friend bool operator==(const RowNormBounds&, const RowNormBounds&) = default;
};

struct EncryptedTile {
  Bytes body;                       ///< a row of T values a feature, in params.wire()
  std::vector<double> token_scale;  ///< D_t, kept by the client; infinite for zero columns
  ResponseKey key;
};

/// What the client keeps of a tile, to open the answer to it.
struct TileOpener {
  std::vector<double> token_scale;
  ResponseKey key;
};

/// Bytes of the body of a tile of `features` by `tokens`.
std::size_t tile_body_bytes(const Params& params, std::size_t features, std::size_t tokens);

/// b_j = a_j·s + e_j + m_j mod q for every feature, switched to params.wire().upload_bits. `masks`
/// holds at least x.rows() polynomials. D_t is the scale of token_scale.hpp, so no product can
/// wrap. Errors: not_finite (NaN or infinity in x), out_of_range (no tokens, more than N, or
/// bounds that leave no room for a message).
Result<EncryptedTile> encrypt_tile(const Params& params, LanePolysView masks, RowNormBounds bounds,
                                   ConstMatrixView x, OneTimeSecret secret, RandomSource& random);

/// The same with the body, of tile_body_bytes(), written where it is wanted, and the features
/// shared by `threads`; the bytes do not depend on them. A `check`, made for as many threads, gets
/// the inputs.
Result<TileOpener> encrypt_tile_into(const Params& params, LanePolysView masks,
                                     RowNormBounds bounds, ConstMatrixView x, OneTimeSecret secret,
                                     RandomSource& random, std::span<std::uint8_t> body,
                                     std::size_t threads, RoughCheck* check = nullptr);
/// The same with pads made ahead for x.rows() features: an addition and a rounding a value. The
/// pads are gone afterwards, also when x is refused. Errors: as above, and out_of_range when x has
/// other features, or more tokens, than the pads.
Result<TileOpener> encrypt_tile_into(const Params& params, TilePads pads, RowNormBounds bounds,
                                     ConstMatrixView x, std::span<std::uint8_t> body,
                                     std::size_t threads, RoughCheck* check = nullptr);

/// Decrypts y (out, T) = W·x as centre(B_i·q/2^d - H_i·s) / D_t, which is exactly 0 in zero
/// columns, and multiplies its rows by `row_scale` unless that is empty. `answer` is out rows of T
/// values of d = params.wire().download_bits bits, and `hints` are the out polynomials of W in NTT
/// form (only counted when the key holds pads). Rows do not depend on each other, so `threads`
/// share them, and hints, answer and y may be those of some outputs only, unless the key holds
/// pads. A `check` gets the outputs, which must then come in their order. Errors: malformed
/// (`answer` has another length).
Status decrypt_tile_into(const Params& params, LanePolysView hints, ByteView answer,
                         const std::vector<double>& token_scale, const ResponseKey& key,
                         std::span<const float> row_scale, MatrixView y, std::size_t threads,
                         RoughCheck* check = nullptr);

}  // namespace hippocrypt::crypto
