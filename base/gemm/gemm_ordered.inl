// gemm<float>() for the instruction set of the including translation unit. Every entry of C is one
// chain of multiply-adds over the inner index in ascending order, so its bits depend on its row of
// A and its column of B alone. BLAS libraries choose the order by the shape and by an entry's
// place.

#include "base/gemm/float_lanes.inl"
#include "base/gemm/gemm_kernels.hpp"

namespace hippocrypt::gemm_kernels {
namespace {

/// A block of B is copied into strips of up to three vectors, [strip][inner index][column].
class OrderedProduct {
 public:
  explicit OrderedProduct(const Operands<float>& operands)
      : o_{operands},
        row_step_{o_.a_transposed ? 1 : o_.a_stride},
        inner_step_{o_.a_transposed ? o_.a_stride : 1} {}

  void multiply() {
    alignas(64) float packed[block_depth * block_columns];
    for (std::size_t column = 0; column < o_.n; column += block_columns) {
      std::size_t first = 0;
      do {  // Without an inner index, C is still cleared.
        const Block block{packed, first, smaller(block_depth, o_.k - first), column,
                          smaller(block_columns, o_.n - column)};
        o_.b_transposed ? pack_transposed(block) : pack(block);
        multiply_block(block);
        first += block_depth;
      } while (first < o_.k);
    }
  }

 private:
  static constexpr std::size_t strip = 3 * lanes, block_depth = 128, block_columns = 288;
  static_assert(block_columns % strip == 0);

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
    const std::size_t stride = o_.b_stride, last = (block.columns - 1) / lanes * lanes;
    for (std::size_t l = 0; l < block.depth; ++l) store_lanes(block.at(l, last), Floats{});
    for (std::size_t j = 0; j < block.columns; j += 4) {
      const float* const from = o_.b + (block.column + j) * stride + block.first;
      float* const to = block.at(0, j);
      const std::size_t count = smaller(4, block.columns - j);
      std::size_t l = 0;
      for (; count == 4 && l + 4 <= block.depth; l += 4)
        transpose(from + l, stride, to + l * strip);
      for (; l < block.depth; ++l) {
        for (std::size_t i = 0; i < count; ++i) to[l * strip + i] = from[i * stride + l];
      }
    }
  }

  /// Transposes 4 × 4 values into a strip.
  static void transpose(const float* from, std::size_t stride, float* to) {
    using Four = float __attribute__((vector_size(16)));
    const auto a = load_lanes<Four>(from), b = load_lanes<Four>(from + stride);
    const auto c = load_lanes<Four>(from + 2 * stride), d = load_lanes<Four>(from + 3 * stride);
    const Four ab_low = __builtin_shufflevector(a, b, 0, 4, 1, 5);
    const Four ab_high = __builtin_shufflevector(a, b, 2, 6, 3, 7);
    const Four cd_low = __builtin_shufflevector(c, d, 0, 4, 1, 5);
    const Four cd_high = __builtin_shufflevector(c, d, 2, 6, 3, 7);
    store_lanes(to, __builtin_shufflevector(ab_low, cd_low, 0, 1, 4, 5));
    store_lanes(to + strip, __builtin_shufflevector(ab_low, cd_low, 2, 3, 6, 7));
    store_lanes(to + 2 * strip, __builtin_shufflevector(ab_high, cd_high, 0, 1, 4, 5));
    store_lanes(to + 3 * strip, __builtin_shufflevector(ab_high, cd_high, 2, 3, 6, 7));
  }

  void multiply_block(const Block& block) const {
    std::size_t row = 0;
    for (; row + 8 <= o_.m; row += 8) multiply_rows<8, 4>(block, row);
    for (; row + 3 <= o_.m; row += 3) multiply_rows<3, 3>(block, row);
    for (; row < o_.m; ++row) multiply_rows<1, 1>(block, row);
  }

  /// A strip of one vector takes all rows at once, and a wider one `wide_rows` at a time.
  template <std::size_t rows, std::size_t wide_rows>
  void multiply_rows(const Block& block, std::size_t row) const {
    for (std::size_t j = 0; j < block.columns; j += strip) {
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
    const float* b = block.packed + j * block.depth;
    float* const c = o_.c + row * c_stride + block.column + j;
    const bool continues = o_.accumulate || block.first > 0;
    Floats sums[rows * vectors];
#pragma GCC unroll 12
    for (std::size_t i = 0; i < rows * vectors; ++i) {
      const float* const from = c + i / vectors * c_stride + i % vectors * lanes;
      sums[i] = continues ? load_first(from, (i + 1) % vectors == 0 ? rest : lanes) : Floats{};
    }
    for (const float* const end = b + block.depth * strip; b != end; a += inner_step, b += strip) {
#pragma GCC unroll 12
      for (std::size_t i = 0; i < rows * vectors; ++i) {
        sums[i] = multiply_add(splat(a[i / vectors * row_step]),
                               load_lanes(b + i % vectors * lanes), sums[i]);
      }
    }
#pragma GCC unroll 12
    for (std::size_t i = 0; i < rows * vectors; ++i) {
      store_first(c + i / vectors * c_stride + i % vectors * lanes, sums[i],
                  (i + 1) % vectors == 0 ? rest : lanes);
    }
  }

  const Operands<float> o_;
  const std::size_t row_step_, inner_step_;  ///< in A
};

}  // namespace
}  // namespace hippocrypt::gemm_kernels
