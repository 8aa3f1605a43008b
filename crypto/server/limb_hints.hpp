#pragma once
// Internal to crypto/server: hints by exact integer products. A centred mask of 30 bits is two
// signed limbs of 15, which are multiplied by the weights of two inputs at a time.

#include <vector>

#include "crypto/server/limb_kernel.hpp"
#include "crypto/server/product.hpp"

namespace hippocrypt::crypto {

/// Returns the kernels that this machine runs and HIPPOCRYPT_KERNEL allows, the fastest first.
std::vector<const HintKernel*> hint_kernels();

/// Does what compute_hints() does, for a ring dimension that is a multiple of four.
LanePolys compute_limb_hints(const HintKernel& kernel, Int8MatrixView weights, LanePolysView masks,
                             std::size_t threads);

}  // namespace hippocrypt::crypto
