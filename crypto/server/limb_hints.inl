// One tile of hints, over a `Vector` as in limb_pack.inl that also has
//   add_pairs(s, a, b)   s + a.low·b.low + a.high·b.high in each word, the halves being signed

#include "crypto/server/limb_kernel.hpp"

namespace hippocrypt::crypto {
namespace {

constexpr std::size_t hint_lanes = 16;

/// Adds low + 2^15·high to 16 hints. Doubles hold every value exactly, and give vector code.
inline void add_to_hints(const std::int32_t* low, const std::int32_t* high, std::uint32_t* hints) {
  constexpr std::int32_t q = HintKernel::modulus;
  for (std::size_t i = 0; i < hint_lanes; ++i) {
    const double sum = 32768.0 * high[i] + low[i] + static_cast<std::int32_t>(hints[i]);
    const double quotient = static_cast<std::int32_t>(sum * (1.0 / q) + 0x1p17 + 0.5) - 0x1p17;
    const auto rest = static_cast<std::int32_t>(sum - quotient * q);
    hints[i] = static_cast<std::uint32_t>(rest + (q & (rest >> 31)));
  }
}

/// A tile is two vectors of outputs wide.
template <class V, std::size_t coefficients>
void add_hint_tile(const std::uint32_t* weights, const std::uint32_t* limbs, std::size_t pairs,
                   std::uint32_t* hints, std::size_t group_words, std::size_t groups) {
  constexpr std::size_t outputs = 2 * V::tokens, limbs_a_pair = 2 * coefficients;
  typename V::Vec sums[2 * limbs_a_pair] = {};
  for (; pairs != 0; --pairs, weights += outputs, limbs += limbs_a_pair) {
    const typename V::Vec both[2] = {V::load(weights), V::load(weights + V::tokens)};
    __builtin_prefetch(limbs + HintKernel::most_pairs * limbs_a_pair, 0, 2);  // the next tile's
    for (std::size_t i = 0; i < outputs; i += 16) __builtin_prefetch(weights + 8 * outputs + i);
#pragma GCC unroll 16
    for (std::size_t i = 0; i < 2 * limbs_a_pair; ++i) {
      sums[i] = V::add_pairs(sums[i], both[i % 2], V::broadcast(limbs + i / 2));
    }
  }
  std::int32_t words[limbs_a_pair * outputs];
#pragma GCC unroll 16
  for (std::size_t i = 0; i < 2 * limbs_a_pair; ++i) V::store(words + i * V::tokens, sums[i]);
  for (std::size_t g = 0; g < groups; ++g) {
    for (std::size_t k = 0; k < coefficients; ++k) {
      const std::int32_t* const low = words + 2 * k * outputs + g * hint_lanes;
      add_to_hints(low, low + outputs, hints + g * group_words + k * hint_lanes);
    }
  }
}

template <class V>
constexpr HintKernel hint_kernel() {
  constexpr std::size_t coefficients = V::tokens / 4;  // The sums take half of the registers.
  return {2 * V::tokens, coefficients, add_hint_tile<V, coefficients>};
}

}  // namespace
}  // namespace hippocrypt::crypto
