#include "crypto/core/vector_neon.inl"
#define HIPPOCRYPT_TFHE_KERNELS neon_kernels
#include "crypto/tfhe/server/kernels.inl"
