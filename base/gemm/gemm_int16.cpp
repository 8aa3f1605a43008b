#include "base/gemm/gemm_int16.hpp"

#include <algorithm>

#include "base/cpu.hpp"

namespace hippocrypt {

gemm_kernels::Int16Kernel* int16_kernel() {
#if defined(__x86_64__)
  if (simd_level() == SimdLevel::avx512) {
    const bool has_vnni = missing_feature(IntegerFeature::avx512_vnni) == nullptr &&
                          kernel_setting().product != to_string(SimdLevel::avx512);
    return has_vnni ? gemm_kernels::avx512_vnni_int16 : nullptr;
  }
  // This feature marks Zen 3, Alder Lake and later, which multiply two integer vectors in a cycle.
  const bool is_recent = __builtin_cpu_supports("vpclmulqdq");
  return simd_level() == SimdLevel::avx2 && is_recent ? gemm_kernels::avx2_int16 : nullptr;
#else
  return nullptr;  // NEON multiplies as many floats at once as 16-bit integers with 32-bit sums.
#endif
}

void gemm_int16(gemm_kernels::Int16Kernel& kernel, Transpose transpose_a, ConstMatrixView a,
                ConstMatrixView b, MatrixView c) {
  using gemm_kernels::Int16Space;
  const bool transposed = transpose_a == Transpose::yes;
  const std::size_t m = transposed ? a.cols() : a.rows(), k = transposed ? a.rows() : a.cols();
  HIPPOCRYPT_CHECK(k > 0 && b.rows() == k && c.rows() == m && c.cols() == b.cols());
  const auto space = std::make_unique<Int16Space>();
  const std::size_t blocks = (k + Int16Space::depth - 1) / Int16Space::depth;
  const std::size_t depth = (k + blocks - 1) / blocks;
  for (std::size_t column = 0; column < b.cols(); column += Int16Space::columns) {
    const std::size_t n = std::min(Int16Space::columns, b.cols() - column);
    for (std::size_t first = 0; first < k; first += depth) {
      kernel({a.data() + first * (transposed ? a.stride() : 1), a.stride(), transposed,
              &b(first, column), b.stride(), false, c.data() + column, c.stride(), m, n,
              std::min(depth, k - first), first > 0},
             *space);
    }
  }
}

}  // namespace hippocrypt
