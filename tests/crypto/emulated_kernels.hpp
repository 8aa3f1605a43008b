#pragma once
// The integer kernels in scalar arithmetic, with the same tiling, packing and order of operations,
// so that every machine can test them.

#include "crypto/server/limb_kernel.hpp"

namespace hippocrypt::crypto {

extern const LimbKernel emulated_amx_kernel, emulated_avx512_vnni_kernel, emulated_avx512_kernel,
    emulated_avx_vnni_kernel, emulated_avx2_kernel;
extern const HintKernel emulated_avx512_hints, emulated_avx2_hints;

}  // namespace hippocrypt::crypto
