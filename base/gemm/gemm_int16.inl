// One block of gemm_int16(), for the instruction set `Isa`. That is a type in an unnamed namespace,
// so no function of this file can be picked by the linker for another instruction set. It has
//   Lanes               a vector of 32-bit lanes
//   rows                the rows of a tile, which is two vectors wide
//   add_pairs(s, a, b)  s += a.low·b.low + a.high·b.high in each lane, the halves being signed

#include "base/gemm/gemm_kernels.hpp"

namespace hippocrypt::gemm_kernels {

template <class Isa>
class Int16Block {
 public:
  Int16Block(const Operands<float>& operands, Int16Space& space)
      : o_{operands}, space_{space}, pairs_{(operands.k + 1) / 2} {}

  void multiply() {
    pack_b();
    for (std::size_t first = 0; first < o_.m; first += Int16Space::rows) {
      const std::size_t rows = least(Int16Space::rows, o_.m - first);
      o_.a_transposed ? pack_columns_of_a(first, rows) : pack_rows_of_a(first, rows);
      for (std::size_t column = 0; column < o_.n; column += width) {
        for (std::size_t row = 0; row < rows; row += Isa::rows) {
          Tile tile;
          multiply_tile(space_.a[row], space_.b + column * pairs_, pairs_, tile);
          for (std::size_t r = 0; r < least(Isa::rows, rows - row); ++r) {
            store(tile[r], space_.a_units[row + r], first + row + r, column);
          }
        }
      }
    }
  }

 private:
  using Lanes = typename Isa::Lanes;
  static constexpr std::size_t width = 2 * sizeof(Lanes) / sizeof(std::uint32_t);
  using Tile = std::int32_t[Isa::rows][width];
  static_assert(Int16Space::rows % Isa::rows == 0 && Int16Space::columns % width == 0);

  /// Vectors are scaled to this norm. Then their values fit 16 bits and, by the Cauchy-Schwarz
  /// inequality, every sum of products fits 32.
  static constexpr float norm = 32000;

  static std::size_t least(std::size_t a, std::size_t b) { return a < b ? a : b; }
  /// Never zero or subnormal, which some processors take longer for.
  static float square(float x) {
    const float size = __builtin_fabsf(x) + 1e-18F;
    return size * size;
  }
  /// Adding 1.5·2^23 leaves the nearest whole number in the low bits.
  static std::uint32_t rounded(float x) {
    return __builtin_bit_cast(std::uint32_t, x + 12582912.0F) & 0xffffU;
  }

  /// Rounds `count` columns, and calls take(pair, values) for each two of their rows.
  template <class Take>
  void round_columns(const float* from, std::size_t stride, std::size_t count, float* units,
                     const Take& take) const {
    float scales[Int16Space::columns] = {};
    for (std::size_t l = 0; l < o_.k; ++l) {
      for (std::size_t j = 0; j < count; ++j) scales[j] += square(from[l * stride + j]);
    }
    for (std::size_t j = 0; j < count; ++j) {
      units[j] = __builtin_sqrtf(scales[j]) / norm;
      scales[j] = 1 / units[j];
    }
    std::uint32_t values[Int16Space::columns] = {};
    for (std::size_t l = 0; l < o_.k; l += 2) {
      const float* const row = from + l * stride;
      for (std::size_t j = 0; j < count; ++j) values[j] = rounded(row[j] * scales[j]);
      if (l + 1 < o_.k) {
        for (std::size_t j = 0; j < count; ++j)
          values[j] |= rounded(row[stride + j] * scales[j]) << 16;
      }
      take(l / 2, values);
    }
  }

  void pack_b() {
    round_columns(o_.b, o_.b_stride, o_.n, space_.b_units,
                  [this](std::size_t pair, const std::uint32_t* values) {
                    for (std::size_t j = 0; j < o_.n; j += width) {
                      __builtin_memcpy(space_.b + j * pairs_ + pair * width, values + j,
                                       2 * sizeof(Lanes));
                    }
                  });
  }

  void pack_columns_of_a(std::size_t first, std::size_t count) {
    round_columns(o_.a + first, o_.a_stride, count, space_.a_units,
                  [this, count](std::size_t pair, const std::uint32_t* values) {
                    for (std::size_t i = 0; i < count; ++i) space_.a[i][pair] = values[i];
                  });
  }

  void pack_rows_of_a(std::size_t first, std::size_t count) {
    const std::size_t k = o_.k;
    for (std::size_t i = 0; i < count; ++i) {
      const float* const row = o_.a + (first + i) * o_.a_stride;
      if (first + i + 2 < o_.m) {  // rows are too short for the processor to foresee them
        for (std::size_t l = 0; l < k; l += 16) __builtin_prefetch(row + 2 * o_.a_stride + l);
      }
      space_.a_units[i] = norm_of(row, k) / norm;
      const float scale = 1 / space_.a_units[i];
      std::uint32_t* const to = space_.a[i];
      for (std::size_t p = 0; p < k / 2; ++p) {
        to[p] = rounded(row[2 * p] * scale) | rounded(row[2 * p + 1] * scale) << 16;
      }
      if (k % 2 != 0) to[k / 2] = rounded(row[k - 1] * scale);
    }
  }

  /// The order of the sums does not depend on the width of the vectors.
  static float norm_of(const float* values, std::size_t count) {
    constexpr std::size_t lanes = 32;
    float sums[lanes] = {}, all = 0;
    std::size_t l = 0;
    for (; l + lanes <= count; l += lanes) {
      for (std::size_t j = 0; j < lanes; ++j) sums[j] += square(values[l + j]);
    }
    for (; l < count; ++l) all += square(values[l]);
    for (const float sum : sums) all += sum;
    return __builtin_sqrtf(all);
  }

  /// Not inlined, because it needs every register.
  [[gnu::noinline]] static void multiply_tile(const std::uint32_t* a, const std::uint32_t* b,
                                              std::size_t pairs, Tile& tile) {
    Lanes sums[Isa::rows][2] = {};
    for (std::size_t p = 0; p < pairs; ++p) {
      Lanes left, right;
      __builtin_memcpy(&left, b + p * width, sizeof left);
      __builtin_memcpy(&right, b + p * width + width / 2, sizeof right);
#pragma GCC unroll 16
      for (std::size_t r = 0; r < Isa::rows; ++r) {
        const Lanes weights = Lanes{} + a[r * Int16Space::pairs + p];
        Isa::add_pairs(sums[r][0], weights, left);
        Isa::add_pairs(sums[r][1], weights, right);
      }
    }
#pragma GCC unroll 16
    for (std::size_t r = 0; r < Isa::rows; ++r) {
      const Lanes left = sums[r][0], right = sums[r][1];
      __builtin_memcpy(tile[r], &left, sizeof left);
      __builtin_memcpy(tile[r] + width / 2, &right, sizeof right);
    }
  }

  void store(const std::int32_t* sums, float unit, std::size_t row, std::size_t column) const {
    float* const to = o_.c + row * o_.c_stride + column;
    const auto write = [&](std::size_t count) {
      float values[width];
      for (std::size_t j = 0; j < width; ++j)
        values[j] = static_cast<float>(sums[j]) * unit * space_.b_units[column + j];
      if (o_.accumulate) {
        for (std::size_t j = 0; j < count; ++j) values[j] += to[j];
      }
      __builtin_memcpy(to, values, count * sizeof(float));
    };
    // A count that the compiler knows becomes vector instructions.
    column + width <= o_.n ? write(width) : write(o_.n - column);
    __builtin_prefetch(to + width, 1);
  }

  const Operands<float> o_;
  Int16Space& space_;
  const std::size_t pairs_;
};

}  // namespace hippocrypt::gemm_kernels
