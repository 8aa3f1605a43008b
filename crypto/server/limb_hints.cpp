#include "crypto/server/limb_hints.hpp"

#include <algorithm>
#include <memory>

#include "base/cpu.hpp"
#include "base/parallel.hpp"
#include "crypto/core/modulus.hpp"

namespace hippocrypt::crypto {
namespace {

static_assert(HintKernel::modulus == modulus_q);

/// The weights of a task stay in the second-level cache while all limbs pass by.
constexpr std::size_t task_outputs = 128;

std::uint32_t pair_of(std::int32_t even, std::int32_t odd) {
  return (static_cast<std::uint32_t>(even) & 0xFFFF) | static_cast<std::uint32_t>(odd) << 16;
}

/// Names the inputs that one call of a kernel sums.
struct InputBlock {
  std::size_t first, pairs;
};

struct alignas(64) TaskWeights {
  std::uint32_t words[task_outputs * HintKernel::most_pairs];
};

/// Writes [tile][pair][output] for the outputs from `first_output` on, filled up with zeros.
void write_weights(const HintKernel& kernel, Int8MatrixView weights, std::size_t first_output,
                   InputBlock block, std::uint32_t* paired) {
  std::fill_n(paired, task_outputs * block.pairs, 0);
  const std::size_t inputs = std::min(2 * block.pairs, weights.in - block.first);
  for (std::size_t i = 0; i < std::min(task_outputs, weights.out - first_output); ++i) {
    const std::int8_t* const row = &weights.values[(first_output + i) * weights.in + block.first];
    std::uint32_t* to = &paired[(i - i % kernel.outputs) * block.pairs + i % kernel.outputs];
    for (std::size_t j = 0; j < inputs; j += 2, to += kernel.outputs) {
      *to = pair_of(row[j], j + 1 < inputs ? row[j + 1] : 0);
    }
  }
}

/// Writes [pair][coefficient][low, high] for the tile of coefficients from `first` on.
void write_limbs(const HintKernel& kernel, LanePolysView masks, InputBlock block, std::size_t first,
                 std::uint32_t* to) {
  const auto high = [](std::int32_t mask) { return (mask + (1 << 14)) >> 15; };
  for (std::size_t j = block.first; j < block.first + 2 * block.pairs; j += 2) {
    const std::uint32_t* from = masks.group(j / lanes) + first * lanes + j % lanes;
    for (std::size_t k = 0; k < kernel.coefficients; ++k, from += lanes) {
      const std::int32_t even = centre(from[0]), odd = centre(from[1]);
      *to++ = pair_of(even - high(even) * 32768, odd - high(odd) * 32768);
      *to++ = pair_of(high(even), high(odd));
    }
  }
}

}  // namespace

std::vector<const HintKernel*> hint_kernels() {
  std::vector<const HintKernel*> kernels;
#if defined(__x86_64__)
  const std::string& asked = kernel_setting().product;
  const auto add = [&](SimdLevel level, IntegerFeature feature, const HintKernel& with_feature,
                       const HintKernel& plain) {
    if (simd_level() < level) return;
    if (asked != to_string(level) && missing_feature(feature) == nullptr)
      kernels.push_back(&with_feature);
    kernels.push_back(&plain);
  };
  add(SimdLevel::avx512, IntegerFeature::avx512_vnni, avx512_vnni_hints, avx512_hints);
  add(SimdLevel::avx2, IntegerFeature::avx_vnni, avx_vnni_hints, avx2_hints);
#endif
  return kernels;
}

LanePolys compute_limb_hints(const HintKernel& kernel, Int8MatrixView weights, LanePolysView masks,
                             std::size_t threads) {
  const std::size_t ring_dim = masks.ring_dim(), all_pairs = (weights.in + 1) / 2;
  HIPPOCRYPT_CHECK(ring_dim % kernel.coefficients == 0);
  LanePolys hints{weights.out, ring_dim};
  std::vector<std::uint32_t> limbs(2 * ring_dim * std::min(all_pairs, HintKernel::most_pairs));
  for (std::size_t done = 0; done < all_pairs; done += HintKernel::most_pairs) {
    const InputBlock block{2 * done, std::min(HintKernel::most_pairs, all_pairs - done)};
    run_ranges(ring_dim, kernel.coefficients, threads, [&](std::size_t k, std::size_t) {
      write_limbs(kernel, masks, block, k, &limbs[2 * k * block.pairs]);
    });
    run_ranges(weights.out, task_outputs, threads, [&](std::size_t first, std::size_t count) {
      const auto paired = std::make_unique_for_overwrite<TaskWeights>();
      write_weights(kernel, weights, first, block, paired->words);
      for (std::size_t k = 0; k < ring_dim; k += kernel.coefficients) {
        for (std::size_t i = 0; i < count; i += kernel.outputs) {
          kernel.add_tile(&paired->words[i * block.pairs], &limbs[2 * k * block.pairs], block.pairs,
                          &hints.at(first + i, k), lanes * ring_dim,
                          (std::min(kernel.outputs, count - i) + lanes - 1) / lanes);
        }
      }
    });
  }
  return hints;
}

}  // namespace hippocrypt::crypto
