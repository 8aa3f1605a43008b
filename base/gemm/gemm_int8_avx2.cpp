#include "base/gemm/gemm_int8_products.inl"

namespace hippocrypt::gemm_kernels {
namespace {

struct Avx2Pairs {
  using Words = std::uint32_t __attribute__((vector_size(32)));
  /// It is written in assembly because compilers reorder the sums and then run out of registers.
  static void add_pairs(Words& sums, Words weights, Words x) {
    Words pairs;
    asm volatile("vpmaddubsw %3, %2, %1\n\tvpaddw %1, %0, %0"
                 : "+v"(sums), "=&v"(pairs)
                 : "v"(weights), "v"(x));
  }
  /// Does that for two vectors. Zen 3 fills its ports better if the two products are neighbours.
  static void add_pairs(Words* sums, Words weights, const Words (&x)[2]) {
    Words pairs;
    asm volatile(
        "vpmaddubsw %4, %3, %2\n\tvpmaddubsw %5, %3, %3\n\tvpaddw %2, %0, %0\n\tvpaddw %3, %1, %1"
        : "+v"(sums[0]), "+v"(sums[1]), "=&v"(pairs), "+&v"(weights)
        : "v"(x[0]), "v"(x[1]));
  }
  static Words widen(Words sums) {
    return reinterpret_cast<Words>(
        _mm256_madd_epi16(reinterpret_cast<__m256i>(sums), _mm256_set1_epi16(1)));
  }
};

}  // namespace

constexpr Int8Kernel avx2_int8 = int8_kernel_of("avx2", multiply_by_pairs<Avx2Pairs>);

}  // namespace hippocrypt::gemm_kernels
