#include <gtest/gtest.h>

#include <cmath>

#include "base/gemm/gemm_kernels.hpp"
#include "base/kernel_dispatch.hpp"
#include "tests/support/values.hpp"

namespace hippocrypt {
namespace gemm_order_test {

using gemm_kernels::Operands;

/// Returns one entry as a chain over the inner index.
float chain(const Operands<float>& o, std::size_t i, std::size_t j, bool is_fused) {
  float sum = o.accumulate ? o.c[i * o.c_stride + j] : 0;
  for (std::size_t l = 0; l < o.k; ++l) {
    const float a = o.a_transposed ? o.a[l * o.a_stride + i] : o.a[i * o.a_stride + l];
    const float b = o.b_transposed ? o.b[j * o.b_stride + l] : o.b[l * o.b_stride + j];
    sum = is_fused ? std::fma(a, b, sum) : a * b + sum;
  }
  return sum;
}

TEST(GemmOrderTest, EveryEntryOfFloatsIsOneChainWhateverTheShape) {
  constexpr std::size_t side = 310;
  const Matrix a = normal_matrix(side, side, 1), b = normal_matrix(side, side, 2);
  const Matrix before = normal_matrix(side, side, 3);
  SeededSequence random{1, "shapes"};
  for (const SimdLevel level : machine_simd_levels()) {
    const auto kernel = HIPPOCRYPT_KERNEL_AT(level, gemm_kernels, f32);
    for (unsigned i = 0; i < 160; ++i) {
      const auto size = [&](unsigned turn) { return random.below(i % 5 == turn ? side : 50); };
      Matrix got = before, want = before;
      const Operands<float> o{a.data(),   side, (i & 1) != 0, b.data(),    side,    (i & 2) != 0,
                              got.data(), side, 1 + size(0),  1 + size(1), size(2), (i & 4) != 0};
      for (std::size_t e = 0; e < o.m * o.n; ++e) {
        want(e / o.n, e % o.n) = chain(o, e / o.n, e % o.n, level != SimdLevel::portable);
      }
      kernel(o);
      ASSERT_TRUE(same_values(got, want))
          << to_string(level) << " " << o.m << " " << o.n << " " << o.k;
    }
  }
}

}  // namespace gemm_order_test
}  // namespace hippocrypt
