#include "model/core/column_kernels.inl"

namespace hippocrypt::model::column_kernels {

constexpr Kernels avx512_columns = own_column_kernels;

}  // namespace hippocrypt::model::column_kernels
