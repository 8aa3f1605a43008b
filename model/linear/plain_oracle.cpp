#include "model/linear/plain_oracle.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

#include "base/gemm/gemm.hpp"
#include "base/parallel.hpp"
#include "model/core/numeric.hpp"

namespace hippocrypt::model {
namespace {

/// Calls body(first row, x, y) for the pieces of a product with `rows` outputs, and returns it. The
/// pieces have a fixed size, on which the sums of double precision depend.
template <class T, class Body>
MatrixT<T> product_in_pieces(std::size_t rows, ConstMatrixViewT<T> x, std::size_t threads,
                             const Body& body) {
  constexpr std::size_t piece_rows = 96, piece_columns = 288;
  MatrixT<T> y = MatrixT<T>::for_overwrite(rows, x.cols());
  const std::size_t down = (rows + piece_rows - 1) / piece_rows;
  const std::size_t across = (x.cols() + piece_columns - 1) / piece_columns;
  run_pieces(down * across, threads, [&](std::size_t piece, std::size_t) {
    const std::size_t row = piece % down * piece_rows, column = piece / down * piece_columns;
    const std::size_t count = std::min(piece_columns, x.cols() - column);
    body(row, x.columns(column, count),
         y.view().row_block(row, std::min(piece_rows, rows - row)).columns(column, count));
  });
  return y;
}

template <class T>
Result<MatrixT<T>> multiply_exact(LinearSite site, Transpose transpose, ConstMatrixViewT<T> w,
                                  ConstMatrixViewT<T> input, std::size_t threads, bool tolerant) {
  if (!tolerant && !all_finite(input)) return not_finite_input(site, transpose);
  const bool is_forward = transpose == Transpose::no;
  const auto multiply = [&](std::size_t row, ConstMatrixViewT<T> x, MatrixViewT<T> y) {
    gemm<T>(transpose, is_forward ? w.row_block(row, y.rows()) : w.columns(row, y.rows()),
            Transpose::no, x, y);
  };
  return product_in_pieces<T>(is_forward ? w.rows() : w.cols(), input, threads, multiply);
}

/// Returns a window of the weights as floats.
Matrix dequantize(const QuantizedView& w, std::size_t row, std::size_t rows, std::size_t column,
                  std::size_t columns) {
  Matrix wide = Matrix::for_overwrite(rows, columns);
  for (std::size_t r = 0; r < rows; ++r) {
    const std::int8_t* const in = &w.values[(row + r) * w.cols + column];
    const float scale = w.row_scale[row + r];
    float* const out = wide.row(r).data();
    for (std::size_t c = 0; c < columns; ++c) out[c] = static_cast<float>(in[c]) * scale;
  }
  return wide;
}

Result<Matrix> multiply_quantized(LinearSite site, Transpose transpose, const QuantizedView& w,
                                  ConstMatrixView input, std::size_t threads, bool tolerant) {
  if (!tolerant && !all_finite(input)) return not_finite_input(site, transpose);
  const bool is_forward = transpose == Transpose::no;
  const auto multiply = [&](std::size_t row, ConstMatrixView x, MatrixView y) {
    const Matrix wide = is_forward ? dequantize(w, row, y.rows(), 0, w.cols)
                                   : dequantize(w, 0, w.rows, row, y.rows());
    gemm<float>(transpose, wide, Transpose::no, x, y);
  };
  return product_in_pieces<float>(is_forward ? w.rows : w.cols, input, threads, multiply);
}

}  // namespace

Error not_finite_input(LinearSite site, Transpose transpose) {
  return {Errc::not_finite,
          fmt::format("the {} product of layer {} {} was asked for with NaN or infinity; has the "
                      "training diverged?",
                      transpose == Transpose::no ? "forward" : "backward", site.block,
                      to_string(site.group))};
}

template <class T>
PlainFp32OracleT<T>::PlainFp32OracleT(const BaseWeightsT<T>& weights, std::size_t threads)
    : weights_{weights}, threads_{threads} {
  HIPPOCRYPT_CHECK(threads >= 1);
}

template <class T>
Result<MatrixT<T>> PlainFp32OracleT<T>::forward(LinearSite site, ConstMatrixViewT<T> x) {
  return multiply_exact<T>(site, Transpose::no, weights_.at(site), x, threads_,
                           this->tolerates_non_finite());
}

template <class T>
Result<MatrixT<T>> PlainFp32OracleT<T>::backward(LinearSite site, ConstMatrixViewT<T> dy) {
  return multiply_exact<T>(site, Transpose::yes, weights_.at(site), dy, threads_,
                           this->tolerates_non_finite());
}

HIPPOCRYPT_INSTANTIATE_CLASS(PlainFp32OracleT)

Result<std::shared_ptr<const Int8Weights>> quantize_base(const BaseWeights& weights) {
  auto out = std::make_shared<Int8Weights>();
  out->blocks.resize(weights.blocks.size());
  for (std::size_t b = 0; b < out->blocks.size(); ++b) {
    for (std::size_t g = 0; g < linear_group_count; ++g) {
      HIPPOCRYPT_TRY(auto matrix, quantize_rows(weights.blocks[b][g]));
      out->blocks[b][g] = QuantizedView::of(std::move(matrix));
    }
  }
  return std::shared_ptr<const Int8Weights>{std::move(out)};
}

PlainInt8Oracle::PlainInt8Oracle(std::shared_ptr<const Int8Weights> weights, std::size_t threads)
    : weights_{std::move(weights)}, threads_{threads} {
  HIPPOCRYPT_CHECK(threads >= 1 && weights_ != nullptr);
}

Result<PlainInt8Oracle> PlainInt8Oracle::create(const BaseWeights& weights, std::size_t threads) {
  HIPPOCRYPT_TRY(auto quantized, quantize_base(weights));
  return PlainInt8Oracle{std::move(quantized), threads};
}

const QuantizedView& PlainInt8Oracle::at(LinearSite site) const {
  return weights_->blocks.at(site.block)[static_cast<std::size_t>(site.group)];
}

Result<Matrix> PlainInt8Oracle::forward(LinearSite site, ConstMatrixView x) {
  return multiply_quantized(site, Transpose::no, at(site), x, threads_,
                            this->tolerates_non_finite());
}

Result<Matrix> PlainInt8Oracle::backward(LinearSite site, ConstMatrixView dy) {
  return multiply_quantized(site, Transpose::yes, at(site), dy, threads_,
                            this->tolerates_non_finite());
}

}  // namespace hippocrypt::model
