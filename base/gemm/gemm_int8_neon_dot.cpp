#include "base/gemm/gemm_int8_dots.inl"

namespace hippocrypt::gemm_kernels {

constexpr Int8Kernel neon_dot_int8 = int8_kernel_of("neon_dot", multiply_by_dots);

}  // namespace hippocrypt::gemm_kernels
