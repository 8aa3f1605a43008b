#include "base/gemm/gemm_int8_products.inl"

namespace hippocrypt::gemm_kernels {
namespace {

struct Avx512Pairs {
  using Words = std::uint32_t __attribute__((vector_size(64)));
  /// It is written in assembly because compilers reorder the sums and then run out of registers.
  static void add_pairs(Words& sums, Words weights, Words x) {
    Words pairs;
    asm volatile("vpmaddubsw %3, %2, %1\n\tvpaddw %1, %0, %0"
                 : "+v"(sums), "=&v"(pairs)
                 : "v"(weights), "v"(x));
  }
  static Words widen(Words sums) {
    return reinterpret_cast<Words>(
        _mm512_madd_epi16(reinterpret_cast<__m512i>(sums), _mm512_set1_epi16(1)));
  }
};

}  // namespace

constexpr Int8Kernel avx512_int8 = int8_kernel_of("avx512", multiply_by_pairs<Avx512Pairs>);

}  // namespace hippocrypt::gemm_kernels
