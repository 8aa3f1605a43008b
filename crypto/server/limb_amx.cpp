#include "crypto/server/limb_amx.inl"
#include "base/gemm/amx_tiles.inl"
#include "crypto/server/limb_vector_avx512.inl"

namespace hippocrypt::crypto {

constexpr LimbKernel amx_kernel = amx_limb_kernel<AmxTiles, Avx512Vector>("amx");

}  // namespace hippocrypt::crypto
