#include <immintrin.h>

#include "base/gemm/gemm_int16.inl"

namespace hippocrypt::gemm_kernels {
namespace {

struct Avx512Vnni {
  using Lanes = std::uint32_t __attribute__((vector_size(64)));
  static constexpr std::size_t rows = 12;
  static void add_pairs(Lanes& sums, const Lanes& a, const Lanes& b) {
    sums = reinterpret_cast<Lanes>(_mm512_dpwssd_epi32(reinterpret_cast<__m512i>(sums),
                                                       reinterpret_cast<__m512i>(a),
                                                       reinterpret_cast<__m512i>(b)));
  }
};

}  // namespace

void avx512_vnni_int16(const Operands<float>& operands, Int16Space& space) {
  Int16Block<Avx512Vnni>{operands, space}.multiply();
}

}  // namespace hippocrypt::gemm_kernels
