#include "task/heads/head.hpp"

#include <numeric>

#include "base/gemm/gemm.hpp"
#include "clinical/heads/head_loss.hpp"

namespace hippocrypt::task {

double mean_of_states(std::span<const float> values) {
  return std::accumulate(values.begin(), values.end(), 0.0) / static_cast<double>(values.size());
}

Matrix Head::logits(ConstMatrixView weights, const HeadRows& raw) const {
  return head_logits(weights, raw.features);
}

Matrix Head::whitened_logits(ConstMatrixView transposed, const HeadRows& whitened) const {
  Matrix out = Matrix::for_overwrite(whitened.features.rows(), transposed.cols());
  gemm<float>(Transpose::no, whitened.features, Transpose::no, transposed, out.view());
  return out;
}

void Head::weight_gradient(const HeadRows& rows, ConstMatrixView errors,
                           MatrixView gradient) const {
  const std::size_t width = rows.features.cols();
  gemm<float>(Transpose::yes, errors, Transpose::no, rows.features, gradient.columns(0, width));
  const std::vector<float> ones(errors.rows(), 1.0F);
  gemm<float>(Transpose::yes, errors, Transpose::no, {ones.data(), ones.size(), 1},
              gradient.columns(width, 1));
}

Matrix Head::row_gradient(ConstMatrixView weights, ConstMatrixView errors) const {
  Matrix out = Matrix::for_overwrite(errors.rows(), weights.cols() - 1);
  gemm<float>(Transpose::no, errors, Transpose::no, weights.columns(0, out.cols()), out.view());
  return out;
}

HeadRows Head::rows_of_states(Windows windows, ConstMatrixView states) const {
  std::size_t ranges = 0, row = 0, column = 0;
  for (const TokenSequence& window : windows) ranges += window.rows.size();
  Matrix pooled = Matrix::for_overwrite(ranges, states.rows());
  for (const TokenSequence& window : windows) {
    for (const TokenRange range : window.rows)
      pool(states.columns(column + range.begin, range.count), pooled.row(row++));
    column += window.size();
  }
  return rows(windows, std::move(pooled));
}

std::unique_ptr<const Head> make_head(const TaskConfig& task, std::span<const float> further,
                                      double rate) {
  return head_layout(task).has_tags() ? make_word_head(task) : make_case_head(task, further, rate);
}

}  // namespace hippocrypt::task
