#pragma once
// Matrix products through 16-bit integers, of which a processor multiplies twice as many at once as
// of floats.

#include "base/gemm/gemm.hpp"
#include "base/gemm/gemm_kernels.hpp"

namespace hippocrypt {

/// This machine's kernel, or null where gemm() is as fast. All kernels give the same bits.
gemm_kernels::Int16Kernel* int16_kernel();

/// C = op(A)·B. Each row of op(A) and each column of B is rounded on a scale of its own, so that no
/// column of C depends on another. An entry is off by about 1e-5 of the product of the two norms,
/// and by at most 8e-4 of it. Values below 1e-18 lose their precision. NaN, infinity or a norm
/// above 2e19 make their row or column of C NaN.
void gemm_int16(gemm_kernels::Int16Kernel& kernel, Transpose transpose_a, ConstMatrixView a,
                ConstMatrixView b, MatrixView c);

}  // namespace hippocrypt
