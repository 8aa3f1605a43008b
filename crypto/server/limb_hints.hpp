#pragma once
// Internal to crypto/server: hints by integer products of AVX2. A mask of 30 bits is two limbs of
// 15, and vpmaddwd does twice the work of an FMA on doubles with them.

#include "crypto/server/product.hpp"

namespace hippocrypt::crypto {

/// As compute_hints(), for an even ring dimension. The machine must have AVX2.
LanePolys compute_limb_hints(Int8MatrixView weights, LanePolysView masks, std::size_t threads);

}  // namespace hippocrypt::crypto
