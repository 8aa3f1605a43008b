#define HIPPOCRYPT_ROW_ISA portable
#include "model/core/row_kernels.inl"
