#include "base/gemm/gemm_int8_products.inl"

namespace hippocrypt::gemm_kernels {
namespace {

struct Avx512Quads {
  using Words = std::uint32_t __attribute__((vector_size(64)));
  static void add_quads(Words& sums, Words weights, Words x) {
    sums = reinterpret_cast<Words>(_mm512_dpbusd_epi32(reinterpret_cast<__m512i>(sums),
                                                       reinterpret_cast<__m512i>(weights),
                                                       reinterpret_cast<__m512i>(x)));
  }
};

}  // namespace

constexpr Int8Kernel avx512_vnni_int8 =
    int8_kernel_of("avx512_vnni", multiply_by_quads<Avx512Quads, 8>);

}  // namespace hippocrypt::gemm_kernels
