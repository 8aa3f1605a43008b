#include <immintrin.h>

#include "base/gemm/gemm_int16.inl"

namespace hippocrypt::gemm_kernels {
namespace {

struct Avx2 {
  using Lanes = std::uint32_t __attribute__((vector_size(32)));
  static constexpr std::size_t rows = 6;
  static void add_pairs(Lanes& sums, const Lanes& a, const Lanes& b) {
    sums += reinterpret_cast<Lanes>(
        _mm256_madd_epi16(reinterpret_cast<__m256i>(a), reinterpret_cast<__m256i>(b)));
  }
};

}  // namespace

void avx2_int16(const Operands<float>& operands, Int16Space& space) {
  Int16Block<Avx2>{operands, space}.multiply();
}

}  // namespace hippocrypt::gemm_kernels
