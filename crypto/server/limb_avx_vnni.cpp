#include "crypto/server/limb_hints.inl"
#include "crypto/server/limb_vector_avx2.inl"
#include "crypto/server/limb_vnni.inl"

namespace hippocrypt::crypto {
namespace {

/// 12 sums, 3 limb lines and a weight word fill the 16 registers.
struct Vector : Avx2Vector {
  static constexpr std::size_t rows = 4;

  static Vec dpbusd(Vec sum, Vec limbs, Vec weights) {
    sum = _mm256_dpbusd_avx_epi32(sum, limbs, weights);
    asm("" : "+x"(sum));  // else GCC 12 keeps every sum twice, once in memory
    return sum;
  }
  static Vec add_pairs(Vec sum, Vec x, Vec y) {
    sum = _mm256_dpwssd_avx_epi32(sum, x, y);
    asm("" : "+x"(sum));
    return sum;
  }
};

}  // namespace

constexpr LimbKernel avx_vnni_kernel = vnni_kernel<Vector>("avx_vnni");
constexpr HintKernel avx_vnni_hints = hint_kernel<Vector>();

}  // namespace hippocrypt::crypto
