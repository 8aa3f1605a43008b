#pragma once
// Internal to federation/protocol/client: passes over the rows of activations and gradients, shared
// by threads; no result depends on their number.

#include <cstddef>
#include <cstdint>
#include <span>
#include <vector>

#include "base/matrix.hpp"
#include "hippocrypt/result.hpp"

namespace hippocrypt::protocol {

/// An input as it is encrypted. A column that cannot be multiplied is replaced by zeros, without a
/// branch or an index that depends on which one it is.
struct FiniteInput {
  /// A product of smaller values cannot overflow.
  static constexpr float safe_limit = 0x1p60F;

  /// Takes row r of x times scale[r], or x itself without scales. It replaces the columns that then
  /// hold NaN, infinity or a magnitude of `limit` or more.
  FiniteInput(ConstMatrixView x, std::span<const float> scale, std::size_t threads,
              float limit = safe_limit);
  /// Does the same in place, without scales.
  FiniteInput(Matrix&& x, std::size_t threads);

  /// Errors: not_finite (a column was replaced).
  Status check() const;
  /// Writes NaN into the products of the replaced columns.
  void mark(MatrixView y, std::size_t threads) const;

  Matrix values;
  std::vector<std::uint32_t> replaced;  ///< for each column: all bits set, or none

 private:
  void take(ConstMatrixView x, std::span<const float> scale, std::size_t threads, float limit);
};

/// Columns [begin, begin + width), zero beyond x's last; `store` holds them if x does not.
ConstMatrixView padded_columns(ConstMatrixView x, std::size_t begin, std::size_t width,
                               Matrix& store);

/// Writes the columns of `tile` that y has to y, from column `begin`.
void write_columns(const Matrix& tile, std::size_t begin, MatrixView y);

}  // namespace hippocrypt::protocol
