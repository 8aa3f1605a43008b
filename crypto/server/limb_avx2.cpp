#include "crypto/server/limb_hints.inl"
#include "crypto/server/limb_pairs.inl"
#include "crypto/server/limb_vector_avx2.inl"

namespace hippocrypt::crypto {
namespace {

/// 12 sums, 2 lines of limbs, a weight word and a product fill the 16 registers.
struct Vector : Avx2Vector {
  static constexpr std::size_t rows = 6, vectors = 2;

  template <unsigned bits>
  static Vec shift_right(Vec x) {
    return _mm256_srli_epi32(x, bits);
  }
  static Vec add_in_place(Vec sum, Vec x) {
    asm("vpaddd %1, %0, %0" : "+x"(sum) : "x"(x));
    return sum;
  }
  static Vec add_16_in_place(Vec sum, Vec x) {
    asm("vpaddw %1, %0, %0" : "+x"(sum) : "x"(x));
    return sum;
  }
  static Vec xor_in_place(Vec sum, Vec x) {
    asm("vpxor %1, %0, %0" : "+x"(sum) : "x"(x));
    return sum;
  }
  static Vec fill(int word) { return _mm256_set1_epi32(word); }
  static Vec bit_and(Vec x, Vec y) { return _mm256_and_si256(x, y); }
  static Vec bit_andnot(Vec x, Vec y) { return _mm256_andnot_si256(x, y); }
  static Vec bit_or(Vec x, Vec y) { return _mm256_or_si256(x, y); }
  static Vec bit_xor(Vec x, Vec y) { return _mm256_xor_si256(x, y); }
  static Vec dot_16(Vec x, Vec y) { return _mm256_madd_epi16(x, y); }
  static Vec dot_8(Vec limb, Vec weight) { return _mm256_maddubs_epi16(limb, weight); }

  /// 24 bytes; the upper part reads its twelve as the last of sixteen, to stay within the row.
  static Vec words_24(const std::uint8_t* row) {
    const Vec order = _mm256_setr_epi8(0, 1, 2, -1, 3, 4, 5, -1, 6, 7, 8, -1, 9, 10, 11, -1,  //
                                       4, 5, 6, -1, 7, 8, 9, -1, 10, 11, 12, -1, 13, 14, 15, -1);
    return _mm256_shuffle_epi8(parts(row, row + 8), order);
  }
  static void widen_32(const std::int8_t* from, std::uint8_t* to) {
    for (std::size_t i = 0; i < 2; ++i) {
      const auto* const half = reinterpret_cast<const __m128i*>(from) + i;
      store(to + 32 * i, _mm256_cvtepi8_epi16(_mm_loadu_si128(half)));
    }
  }
  static Vec add_pairs(Vec sum, Vec x, Vec y) { return add_in_place(sum, dot_16(x, y)); }
};

}  // namespace

constexpr LimbKernel avx2_kernel = pair_kernel<Vector>("avx2");
constexpr HintKernel avx2_hints = hint_kernel<Vector>();

}  // namespace hippocrypt::crypto
