#pragma once
// Products with the output matrix, a chunk of its rows at a time. Internal to the transformer.

#include <algorithm>
#include <span>

#include "base/gemm/gemm_int16.hpp"
#include "base/shared_bytes.hpp"
#include "model/transformer/head.hpp"

namespace hippocrypt::model {

/// A smaller head takes too little of a step to be worth rounding.
inline constexpr std::size_t least_rounded_weights = std::size_t{1} << 22;

/// Multiplies by chunks of the head's rows, in the fastest way that is allowed.
template <class T>
class ChunkedHead {
 public:
  ChunkedHead(ConstMatrixViewT<T> table, const HeadProducts& products)
      : table_{table}, packed_{products.packed} {
    const bool is_large = table.rows() * table.cols() >= least_rounded_weights;
    if (products.may_round && is_large) kernel_ = int16_kernel();
  }

  ConstMatrixViewT<T> table() const { return table_; }
  bool is_packed() const { return !packed_.empty(); }
  /// Returns the rows that one thread takes at a time.
  std::size_t chunk_rows() const {
    return is_packed() ? packed_head_rows : std::max<std::size_t>(512, (table_.rows() + 15) / 16);
  }

  /// Writes op(the chunk that begins at row `first`)·x. A column that is not finite becomes NaN.
  void multiply(Transpose transpose, std::size_t first, ConstMatrixViewT<T> x,
                MatrixViewT<T> to) const {
    const auto rows = table_.row_block(first, std::min(chunk_rows(), table_.rows() - first));
    if constexpr (std::is_same_v<T, float>) {
      if (is_packed()) {
        packed_[first / packed_head_rows].multiply(transpose, x, to);
        return;
      }
      if (kernel_ != nullptr) return gemm_int16(*kernel_, transpose, rows, x, to);
    }
    gemm<T>(transpose, rows, Transpose::no, x, to);
  }

  /// A mapped table can be as large as a hospital's layers, so a loss keeps only the chunks in use.
  /// Beside a packed head it reads single rows, but the system maps far more around each.
  void release(std::size_t first, std::size_t rows) const {
    const auto* const bytes = reinterpret_cast<const std::uint8_t*>(table_.row(first).data());
    release_mapped_pages({bytes, rows * table_.cols() * sizeof(T)});
  }

 private:
  ConstMatrixViewT<T> table_;
  std::span<const PackedMatrix> packed_;
  gemm_kernels::Int16Kernel* kernel_ = nullptr;
};

}  // namespace hippocrypt::model
