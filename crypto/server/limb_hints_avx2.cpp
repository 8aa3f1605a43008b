#include "crypto/server/limb_hints.hpp"

#include <immintrin.h>

#include <algorithm>

#include "base/parallel.hpp"
#include "crypto/core/modulus.hpp"

namespace hippocrypt::crypto {
namespace {

// A tile is 16 outputs by two coefficients, which have four limbs. Inputs are taken in pairs.
constexpr std::size_t hint_limbs = 4;
/// 512·127·(2^15 - 1) < 2^31.
constexpr std::size_t pairs_in_a_sum = 256;
/// The limbs of so many coefficients stay in the cache while all weights pass by.
constexpr std::size_t task_coefficients = 32;

/// [16 outputs][pair of inputs][output][2].
std::vector<std::int16_t> paired_weights(Int8MatrixView weights, std::size_t pairs) {
  std::vector<std::int16_t> paired(lane_polys_words(weights.out, pairs) * 2);
  for (std::size_t i = 0; i < weights.out; ++i) {
    std::int16_t* const row = &paired[(i / lanes * pairs * lanes + i % lanes) * 2];
    for (std::size_t j = 0; j < weights.in; ++j) {
      row[j / 2 * 2 * lanes + j % 2] = std::int16_t{weights.values[i * weights.in + j]};
    }
  }
  return paired;
}

/// [two coefficients][pair of inputs][limb]; a word holds the limb of both inputs.
std::vector<std::uint32_t> paired_limbs(LanePolysView masks, std::size_t pairs, std::size_t first,
                                        std::size_t count) {
  std::vector<std::uint32_t> limbs(count / 2 * pairs * hint_limbs);
  for (std::size_t p = 0; p < pairs; ++p) {
    for (std::size_t k = 0; k < count; ++k) {
      const std::uint32_t even = masks.at(2 * p, first + k), odd = masks.at(2 * p + 1, first + k);
      std::uint32_t* const to = &limbs[(k / 2 * pairs + p) * hint_limbs + k % 2 * 2];
      to[0] = (even & 0x7FFF) | (odd & 0x7FFF) << 16;
      to[1] = even >> 15 | odd >> 15 << 16;
    }
  }
  return limbs;
}

/// sums[limb][output] over at most pairs_in_a_sum pairs.
__attribute__((target("avx2"))) void sum_limbs(const std::int16_t* weights,
                                               const std::uint32_t* limbs, std::size_t pairs,
                                               std::int32_t* sums) {
  __m256i parts[2 * hint_limbs] = {};
  for (std::size_t p = 0; p < pairs; ++p, weights += 2 * lanes, limbs += hint_limbs) {
#pragma GCC unroll 8
    for (std::size_t i = 0; i < 2 * hint_limbs; ++i) {
      const __m256i product =
          _mm256_madd_epi16(_mm256_loadu_si256(reinterpret_cast<const __m256i*>(weights) + i % 2),
                            _mm256_set1_epi32(static_cast<int>(limbs[i / 2])));
      __m256i part = parts[i];
      asm("vpaddd %1, %0, %0" : "+x"(part) : "x"(product));  // GCC would copy every sum
      parts[i] = part;
    }
  }
#pragma GCC unroll 8
  for (std::size_t i = 0; i < 2 * hint_limbs; ++i) {
    _mm256_storeu_si256(reinterpret_cast<__m256i*>(sums) + i, parts[i]);
  }
}

void write_hint_tile(const std::int16_t* weights, const std::uint32_t* limbs, std::size_t pairs,
                     std::uint32_t* hints) {
  std::int64_t wide[hint_limbs * lanes] = {};
  for (std::size_t p = 0; p < pairs; p += pairs_in_a_sum) {
    std::int32_t sums[hint_limbs * lanes];
    sum_limbs(weights + p * 2 * lanes, limbs + p * hint_limbs, std::min(pairs_in_a_sum, pairs - p),
              sums);
    for (std::size_t i = 0; i < hint_limbs * lanes; ++i) wide[i] += sums[i];
  }
  for (const std::int64_t* low : {wide, wide + 2 * lanes}) {
    for (std::size_t i = 0; i < lanes; ++i) {
      const std::int64_t sum = low[i] + low[lanes + i] * 32768;
      *hints++ = from_signed(static_cast<std::int32_t>(sum % modulus_q));
    }
  }
}

}  // namespace

LanePolys compute_limb_hints(Int8MatrixView weights, LanePolysView masks, std::size_t threads) {
  HIPPOCRYPT_CHECK(masks.ring_dim() % 2 == 0);
  const std::size_t pairs = (weights.in + 1) / 2;
  const std::vector<std::int16_t> paired = paired_weights(weights, pairs);
  LanePolys hints{weights.out, masks.ring_dim()};
  const auto task = [&](std::size_t first, std::size_t count) {
    const std::vector<std::uint32_t> limbs = paired_limbs(masks, pairs, first, count);
    for (std::size_t i = 0; i < weights.out; i += lanes) {
      for (std::size_t k = 0; k < count; k += 2) {
        write_hint_tile(&paired[i * pairs * 2], &limbs[k / 2 * pairs * hint_limbs], pairs,
                        &hints.at(i, first + k));
      }
    }
  };
  run_ranges(masks.ring_dim(), task_coefficients, threads, task);
  return hints;
}

}  // namespace hippocrypt::crypto
