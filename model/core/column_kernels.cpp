#include "model/core/column_kernels.inl"

#include "base/cpu.hpp"

namespace hippocrypt::model::column_kernels {

constexpr Kernels portable_columns = own_column_kernels;

const Kernels& chosen() {
#if defined(__x86_64__)
  if (simd_level() == SimdLevel::avx512) return avx512_columns;
  if (simd_level() == SimdLevel::avx2) return avx2_columns;
#endif
  return portable_columns;
}

}  // namespace hippocrypt::model::column_kernels
