#define HIPPOCRYPT_ROW_ISA avx2
#include "model/core/row_kernels.inl"
