#include "crypto/server/limb_hints.inl"
#include "crypto/server/limb_pairs.inl"
#include "crypto/server/limb_vector_avx2.inl"
#include "crypto/server/limb_vector_avx512.inl"

namespace hippocrypt::crypto {
namespace {

/// For machines without VNNI. 12 independent sums hide the latency of a product.
struct Vector : Avx512Vector {
  static constexpr std::size_t rows = 12, vectors = 1;

  template <unsigned bits>
  static Vec shift_right(Vec x) {
    return _mm512_srli_epi32(x, bits);
  }
  static Vec add_in_place(Vec sum, Vec x) {
    asm("vpaddd %1, %0, %0" : "+v"(sum) : "v"(x));
    return sum;
  }
  static Vec add_16_in_place(Vec sum, Vec x) {
    asm("vpaddw %1, %0, %0" : "+v"(sum) : "v"(x));
    return sum;
  }
  static Vec xor_in_place(Vec sum, Vec x) {
    asm("vpxord %1, %0, %0" : "+v"(sum) : "v"(x));
    return sum;
  }
  static Vec fill(int word) { return _mm512_set1_epi32(word); }
  static Vec bit_and(Vec x, Vec y) { return _mm512_and_si512(x, y); }
  static Vec bit_andnot(Vec x, Vec y) { return _mm512_andnot_si512(x, y); }
  static Vec bit_or(Vec x, Vec y) { return _mm512_or_si512(x, y); }
  static Vec bit_xor(Vec x, Vec y) { return _mm512_xor_si512(x, y); }
  static Vec dot_16(Vec x, Vec y) { return _mm512_madd_epi16(x, y); }
  static Vec dot_8(Vec limb, Vec weight) { return _mm512_maddubs_epi16(limb, weight); }

  static Vec words_24(const std::uint8_t* row) {
    return split(parts_24(row),
                 _mm_setr_epi8(0, 1, 2, -1, 3, 4, 5, -1, 6, 7, 8, -1, 9, 10, 11, -1));
  }
  static void widen_32(const std::int8_t* from, std::uint8_t* to) {
    store(to, _mm512_cvtepi8_epi16(_mm256_loadu_si256(reinterpret_cast<const __m256i*>(from))));
  }
  static std::uint32_t odd_32(const std::int8_t* from) { return Avx2Vector::odd_32(from); }
  static Vec add_pairs(Vec sum, Vec x, Vec y) { return add_in_place(sum, dot_16(x, y)); }
};

}  // namespace

constexpr LimbKernel avx512_kernel = pair_kernel<Vector>("avx512");
constexpr HintKernel avx512_hints = hint_kernel<Vector>();

}  // namespace hippocrypt::crypto
