#include "crypto/server/limb_vector_neon.inl"
#include "crypto/server/limb_vnni.inl"

namespace hippocrypt::crypto {

constexpr LimbKernel neon_dot_kernel = vnni_kernel<NeonVector>("neon_dot");

}  // namespace hippocrypt::crypto
