#include "crypto/tfhe/server/kernels.hpp"

#include "base/kernel_dispatch.hpp"

namespace hippocrypt::crypto::tfhe {

const Kernels& kernels_for(SimdLevel level) { return HIPPOCRYPT_KERNEL_AT(level, tfhe, kernels); }

}  // namespace hippocrypt::crypto::tfhe
