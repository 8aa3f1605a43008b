#define HIPPOCRYPT_GEMM_ISA portable
#include "base/gemm/gemm_eigen.inl"
