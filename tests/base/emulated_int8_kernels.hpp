#pragma once
// The int8 kernels of AVX-512, VNNI and AMX, with their instructions emulated on any machine.

#include <vector>

#include "base/gemm/gemm_int8_kernel.hpp"

namespace hippocrypt::gemm_kernels {

std::vector<Int8Kernel> emulated_int8_kernels();

}  // namespace hippocrypt::gemm_kernels
