#include "base/gemm/amx_tiles.inl"
#include "base/gemm/gemm_int8_products.inl"

namespace hippocrypt::gemm_kernels {

constexpr Int8Kernel amx_int8 = int8_kernel_of("amx", multiply_by_tiles<AmxTiles>);

}  // namespace hippocrypt::gemm_kernels
