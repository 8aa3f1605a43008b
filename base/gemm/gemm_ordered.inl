// gemm<float>() for the instruction set of the including translation unit. Every entry of C is one
// chain of multiply-adds over the inner index in ascending order, so its bits depend on its row of
// A and its column of B alone. BLAS libraries choose the order by the shape and by an entry's
// place.

#include <utility>

#include "base/gemm/float_lanes.inl"
#include "base/gemm/gemm_kernels.hpp"

namespace hippocrypt::gemm_kernels {
namespace {

/// A block of B is read in strips of up to three vectors. Unless they can be read where they are,
/// they are copied as [strip][inner index][column].
class OrderedProduct {
 public:
  explicit OrderedProduct(const Operands<float>& operands)
      : o_{operands},
        row_step_{o_.a_transposed ? 1 : o_.a_stride},
        inner_step_{o_.a_transposed ? o_.a_stride : 1},
        reads_in_place_{can_read_in_place(o_)} {}

  void multiply() {
    alignas(64) float packed[block_depth * block_columns];
    for (std::size_t column = 0; column < o_.n; column += block_columns) {
      std::size_t first = 0;
      do {  // Without an inner index, C is still cleared.
        const Block block{packed, first, smaller(block_depth, o_.k - first), column,
                          smaller(block_columns, o_.n - column)};
        if (!reads_in_place_) o_.b_transposed ? pack_transposed(block) : pack(block);
        multiply_block(block);
        first += block_depth;
      } while (first < o_.k);
    }
  }

 private:
  static constexpr std::size_t strip = 3 * lanes, block_depth = 128, block_columns = 288;
  static_assert(block_columns % strip == 0);
  static constexpr std::size_t panel_rows = 64;

#if defined(__AVX512F__)
  static constexpr bool has_masks = true;
#else
  static constexpr bool has_masks = false;
#endif

  /// Copying does not pay for few rows of A, if the rows of B spread over the sets of the cache.
  static bool can_read_in_place(const Operands<float>& o) {
    return !o.b_transposed && (has_masks || o.n % lanes == 0) && o.m <= panel_rows &&
           (o.b_stride % 64 != 0 || o.k <= 32);
  }

  struct Block {
    float* packed;
    std::size_t first, depth, column, columns;
    float* at(std::size_t inner, std::size_t j) const {
      return packed + (j / strip * depth + inner) * strip + j % strip;
    }
  };

  void pack(const Block block) const {
    const std::size_t whole = block.columns / strip * strip;
    for (std::size_t l = 0; l < block.depth; ++l) {
      const float* const row = o_.b + (block.first + l) * o_.b_stride + block.column;
      float* to = block.packed + l * strip;
      for (std::size_t j = 0; j < whole; j += strip, to += block.depth * strip) {
        for (std::size_t v = 0; v < strip; v += lanes) store_lanes(to + v, load_lanes(row + j + v));
      }
      for (std::size_t j = whole; j < block.columns; j += lanes, to += lanes) {
        store_lanes(to, load_first(row + j, smaller(lanes, block.columns - j)));
      }
    }
  }

  void pack_transposed(const Block block) const {
    for (std::size_t j = 0; j < block.columns; j += lanes) {
      const float* const from = o_.b + (block.column + j) * o_.b_stride + block.first;
      const std::size_t rows = smaller(lanes, block.columns - j);
      for (std::size_t l = 0; l < block.depth; l += lanes) {
        const std::size_t count = smaller(lanes, block.depth - l);
        Floats square[lanes];
#pragma GCC unroll 16
        for (std::size_t i = 0; i < lanes; ++i)
          square[i] = i < rows ? load_first(from + i * o_.b_stride + l, count) : Floats{};
        transpose(square, std::make_index_sequence<lanes>{});
        float* const to = block.at(l, j);
#pragma GCC unroll 16
        for (std::size_t i = 0; i < lanes; ++i) {
          if (i < count) store_lanes(to + i * strip, square[i]);
        }
      }
    }
  }

  /// Interleaving the two halves of the rows, once for each bit of their number, transposes them.
  template <std::size_t... lane>
  [[gnu::always_inline]] static void transpose(Floats (&rows)[lanes],
                                               std::index_sequence<lane...> /*lanes*/) {
#pragma GCC unroll 4
    for (std::size_t bit = 1; bit < lanes; bit *= 2) {
      Floats next[lanes];
#pragma GCC unroll 8
      for (std::size_t i = 0; i < lanes / 2; ++i) {
        const Floats a = rows[i], b = rows[i + lanes / 2];
        next[2 * i] = __builtin_shufflevector(a, b, (lane / 2 + lane % 2 * lanes)...);
        next[2 * i + 1] = __builtin_shufflevector(a, b, ((lanes + lane) / 2 + lane % 2 * lanes)...);
      }
#pragma GCC unroll 16
      for (std::size_t i = 0; i < lanes; ++i) rows[i] = next[i];
    }
  }

  /// A panel of rows takes as many strips at a time as stay in the first cache.
  void multiply_block(const Block& block) const {
    const std::size_t width = block.depth > 64   ? strip
                              : block.depth > 20 ? 2 * strip
                                                 : block_columns;
    for (std::size_t panel = 0; panel < o_.m; panel += panel_rows) {
      const std::size_t last = smaller(o_.m, panel + panel_rows);
      for (std::size_t j = 0; j < block.columns; j += width) {
        const std::size_t end = smaller(block.columns, j + width);
        std::size_t row = panel;
        // Only AVX-512 has the registers for eight rows of a strip.
        for (; row + 8 <= last; row += 8) multiply_rows<8, lanes == 16 ? 8 : 4>(block, row, j, end);
        for (; row + 3 <= last; row += 3) multiply_rows<3, 3>(block, row, j, end);
        for (; row < last; ++row) multiply_rows<1, 1>(block, row, j, end);
      }
    }
  }

  /// A strip of one vector takes all rows at once, and a wider one `wide_rows` at a time.
  template <std::size_t rows, std::size_t wide_rows>
  void multiply_rows(const Block& block, std::size_t row, std::size_t j, std::size_t end) const {
    for (; j < end; j += strip) {
      const std::size_t count = smaller(strip, block.columns - j);
      if (count <= lanes) return multiply_tile<rows, 1>(block, row, j, count);
      for (std::size_t r = row; r < row + rows; r += wide_rows) {
        count <= 2 * lanes ? multiply_tile<wide_rows, 2>(block, r, j, count - lanes)
                           : multiply_tile<wide_rows, 3>(block, r, j, count - 2 * lanes);
      }
    }
  }

  /// The last vector has `rest` columns.
  template <std::size_t rows, std::size_t vectors>
  [[gnu::noinline]] void multiply_tile(const Block& block, std::size_t row, std::size_t j,
                                       std::size_t rest) const {
    const std::size_t row_step = row_step_, inner_step = inner_step_, c_stride = o_.c_stride;
    const float* a = o_.a + row * row_step + block.first * inner_step;
    const std::size_t b_step = reads_in_place_ ? o_.b_stride : strip;
    const float* b = reads_in_place_ ? o_.b + block.first * b_step + block.column + j
                                     : block.packed + j * block.depth;
    float* const c = o_.c + row * c_stride + block.column + j;
    const bool continues = o_.accumulate || block.first > 0;
    Floats sums[rows * vectors];
#pragma GCC unroll 24
    for (std::size_t i = 0; i < rows * vectors; ++i) {
      const float* const from = c + i / vectors * c_stride + i % vectors * lanes;
      sums[i] = continues ? load_first(from, (i + 1) % vectors == 0 ? rest : lanes) : Floats{};
    }
    for (std::size_t left = block.depth; left > 0; --left, a += inner_step, b += b_step) {
#pragma GCC unroll 24
      for (std::size_t i = 0; i < rows * vectors; ++i) {
        const float* const from = b + i % vectors * lanes;
        const bool is_masked = has_masks && (i + 1) % vectors == 0;
        sums[i] = multiply_add(splat(a[i / vectors * row_step]),
                               is_masked ? load_first(from, rest) : load_lanes(from), sums[i]);
      }
    }
#pragma GCC unroll 24
    for (std::size_t i = 0; i < rows * vectors; ++i) {
      store_first(c + i / vectors * c_stride + i % vectors * lanes, sums[i],
                  (i + 1) % vectors == 0 ? rest : lanes);
    }
  }

  const Operands<float> o_;
  const std::size_t row_step_, inner_step_;  ///< in A
  const bool reads_in_place_;
};

}  // namespace
}  // namespace hippocrypt::gemm_kernels
