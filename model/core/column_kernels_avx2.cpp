#include "model/core/column_kernels.inl"

namespace hippocrypt::model::column_kernels {

constexpr Kernels avx2_columns = own_column_kernels;

}  // namespace hippocrypt::model::column_kernels
