#pragma once
// Compiles plain loops once more for AVX2. The bits are the same, because no operations are fused
// or reordered, and no inline function leaves the one that has the attribute.

#include <cstddef>

#include "base/cpu.hpp"

namespace hippocrypt {

#if defined(__x86_64__)
template <class Loops>
[[gnu::target("avx2"), gnu::flatten]] void run_with_avx2(const Loops& loops) {
  loops();
}
#endif

/// Calls loops(), whose inner loops take `length` values.
template <class Loops>
void with_wide_vectors([[maybe_unused]] std::size_t length, const Loops& loops) {
#if defined(__x86_64__)
  if (length >= 32 && simd_level() != SimdLevel::portable) return run_with_avx2(loops);
#endif
  loops();
}

}  // namespace hippocrypt
