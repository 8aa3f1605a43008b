#include "crypto/server/limb_hints.inl"
#include "crypto/server/limb_vector_avx512.inl"
#include "crypto/server/limb_vnni.inl"

namespace hippocrypt::crypto {
namespace {

/// 24 sums, 3 limb lines and a weight word in 32 registers.
struct Vector : Avx512Vector {
  static constexpr std::size_t rows = 8;

  static Vec dpbusd(Vec sum, Vec limbs, Vec weights) {
    sum = _mm512_dpbusd_epi32(sum, limbs, weights);
    asm("" : "+v"(sum));  // else GCC 12 keeps every sum twice, once in memory
    return sum;
  }
  static Vec add_pairs(Vec sum, Vec x, Vec y) {
    sum = _mm512_dpwssd_epi32(sum, x, y);
    asm("" : "+v"(sum));
    return sum;
  }
};

}  // namespace

constexpr LimbKernel avx512_vnni_kernel = vnni_kernel<Vector>("avx512_vnni");
constexpr HintKernel avx512_vnni_hints = hint_kernel<Vector>();

}  // namespace hippocrypt::crypto
