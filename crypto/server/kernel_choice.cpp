#include "crypto/server/kernel_choice.hpp"

#include <algorithm>
#include <array>
#include <bit>
#include <map>
#include <mutex>

#include "base/cpu.hpp"
#include "crypto/server/exact_double.hpp"
#include "crypto/server/limb_weights.hpp"

namespace hippocrypt::crypto {
namespace {

/// `needs` is a SimdLevel or an IntegerFeature.
template <auto needs, const LimbKernel& kernel>
ProductKernel limb_entry() {
  return {kernel.name, to_string(needs), [] { return missing_feature(needs); },
          [](Int8MatrixView weights) { return pack_limb_weights(kernel, weights); }, &kernel};
}

/// Products of smaller matrices take too little of a step to be worth a measurement.
constexpr std::size_t least_measured_weights = std::size_t{1} << 18;

/// Similar sizes share a measurement, and so do all large ones.
std::size_t measured_size(std::size_t size) {
  return std::min<std::size_t>(std::bit_floor(size), 2048);
}

}  // namespace

std::span<const ProductKernel> product_kernels() {
  static const std::array kernels = {
#if defined(__x86_64__)
    limb_entry<IntegerFeature::amx, amx_kernel>(),
    limb_entry<IntegerFeature::avx512_vnni, avx512_vnni_kernel>(),
    limb_entry<IntegerFeature::avx_vnni, avx_vnni_kernel>(),
    limb_entry<SimdLevel::avx512, avx512_kernel>(),
    limb_entry<SimdLevel::avx2, avx2_kernel>(),
#else
    limb_entry<IntegerFeature::neon_i8mm, neon_i8mm_kernel>(),
    limb_entry<IntegerFeature::neon_dot, neon_dot_kernel>(),
    limb_entry<SimdLevel::neon, neon_kernel>(),
#endif
    ProductKernel{"exact double portable", to_string(SimdLevel::portable),
                  []() -> const char* { return nullptr; }, pack_exact_double},
  };
  return kernels;
}

const ProductKernel& chosen_kernel(std::size_t out, std::size_t in) {
  const std::string& asked = kernel_setting().product;  // one that this machine runs
  std::vector<const ProductKernel*> allowed;
  for (const ProductKernel& kernel : product_kernels()) {
    if (asked.empty() ? kernel.missing() == nullptr : asked == kernel.setting)
      allowed.push_back(&kernel);
  }
  HIPPOCRYPT_CHECK(!allowed.empty(), "no product kernel is called " + asked);
  if (allowed.size() == 1 || out * in < least_measured_weights) return *allowed[0];

  static std::mutex mutex;
  static std::map<std::pair<std::size_t, std::size_t>, const ProductKernel*> winners;
  const std::pair shape{measured_size(out), measured_size(in)};
  const std::lock_guard lock{mutex};
  const ProductKernel*& winner = winners[shape];
  if (winner == nullptr) {
    winner =
        allowed[is_clearly_faster(*allowed[1], *allowed[0], shape.first, shape.second) ? 1 : 0];
  }
  return *winner;
}

}  // namespace hippocrypt::crypto
