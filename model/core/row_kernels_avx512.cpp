#define HIPPOCRYPT_ROW_ISA avx512
#include "model/core/row_kernels.inl"
