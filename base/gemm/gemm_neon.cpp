#define HIPPOCRYPT_GEMM_ISA neon
#define HIPPOCRYPT_NEON_FMA
#include "base/gemm/gemm_eigen.inl"
