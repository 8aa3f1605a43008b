#include "base/gemm/gemm_int8_products.inl"

namespace hippocrypt::gemm_kernels {
namespace {

struct AvxQuads {
  using Words = std::uint32_t __attribute__((vector_size(32)));
  static void add_quads(Words& sums, Words weights, Words x) {
    sums = reinterpret_cast<Words>(_mm256_dpbusd_avx_epi32(reinterpret_cast<__m256i>(sums),
                                                           reinterpret_cast<__m256i>(weights),
                                                           reinterpret_cast<__m256i>(x)));
  }
};

}  // namespace

constexpr Int8Kernel avx_vnni_int8 = int8_kernel_of("avx_vnni", multiply_by_quads<AvxQuads, 4>);

}  // namespace hippocrypt::gemm_kernels
