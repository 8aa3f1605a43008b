#include "model/core/classifier_head.hpp"

#include <algorithm>
#include <cmath>
#include <numbers>
#include <numeric>

#include "base/byte_reader.hpp"
#include "base/gemm/gemm.hpp"

namespace hippocrypt::model {
namespace {

/// Returns (hidden, sequences).
Matrix pooled_states(ConstMatrixView states, std::span<const SequenceSpan> sequences,
                     bool is_mean) {
  Matrix pooled{states.rows(), sequences.size()};
  for (std::size_t f = 0; f < states.rows(); ++f) {
    for (std::size_t s = 0; s < sequences.size(); ++s) {
      const auto own = states.row(f).subspan(sequences[s].begin, is_mean ? sequences[s].count : 1);
      pooled(f, s) = static_cast<float>(std::accumulate(own.begin(), own.end(), 0.0) /
                                        static_cast<double>(own.size()));
    }
  }
  return pooled;
}

/// Takes (items, in), or its transpose, and returns (items, out).
Matrix dense_rows(const DenseLayer& layer, Transpose transpose, ConstMatrixView x) {
  Matrix y{transpose == Transpose::yes ? x.cols() : x.rows(), layer.weight.rows()};
  for (std::size_t i = 0; i < y.rows(); ++i) std::ranges::copy(layer.bias, y.row(i).begin());
  gemm<float>(transpose, x, Transpose::yes, layer.weight, y.view(), true);
  return y;
}

float apply_nonlinearity(ClassifierHead::Nonlinearity kind, float x) {
  if (kind == ClassifierHead::Nonlinearity::tanh) return std::tanh(x);
  if (kind == ClassifierHead::Nonlinearity::relu) return std::max(x, 0.0F);
  if (kind == ClassifierHead::Nonlinearity::silu) return x / (1 + std::exp(-x));
  return 0.5F * x * (1 + std::erf(x / std::numbers::sqrt2_v<float>));
}

void normalise_head_features(const ClassifierHead& head, std::span<float> row) {
  const auto count = static_cast<double>(row.size());
  const double mean = std::accumulate(row.begin(), row.end(), 0.0) / count;
  double squares = 0;
  for (float& value : row) {
    value -= static_cast<float>(mean);
    squares += static_cast<double>(value * value);
  }
  const auto scale = static_cast<float>(1 / std::sqrt(squares / count + head.norm_epsilon));
  for (std::size_t f = 0; f < row.size(); ++f) row[f] *= scale * head.norm_gain[f];
  for (std::size_t f = 0; f < head.norm_bias.size(); ++f) row[f] += head.norm_bias[f];
}

Matrix label_logits(const ClassifierHead& head, ConstMatrixView states) {
  if (head.inner.weight.size() == 0) return dense_rows(head.output, Transpose::yes, states);
  Matrix features = dense_rows(head.inner, Transpose::yes, states);
  for (float& value : features.values()) value = apply_nonlinearity(head.nonlinearity, value);
  for (std::size_t i = 0; !head.norm_gain.empty() && i < features.rows(); ++i)
    normalise_head_features(head, features.row(i));
  return dense_rows(head.output, Transpose::no, features);
}

}  // namespace

Result<MatrixT<double>> ClassifierHead::probabilities(
    ConstMatrixView states, std::span<const SequenceSpan> sequences) const {
  const Matrix logits =
      labels_tokens()
          ? label_logits(*this, states)
          : label_logits(*this, pooled_states(states, sequences, pooling == Pooling::mean));
  if (!all_finite(logits.view())) {
    return Error{Errc::not_finite,
                 "the model's head gives NaN or infinity, so its weights are damaged; download or "
                 "save the model again"};
  }
  MatrixT<double> out{logits.rows(), logits.cols()};
  for (std::size_t i = 0; i < out.rows(); ++i) {
    const std::span<double> row = out.row(i);
    std::ranges::copy(logits.row(i), row.begin());
    const double largest = std::ranges::max(row);
    for (double& value : row)
      value = multi_label ? 1 / (1 + std::exp(-value)) : std::exp(value - largest);
    const double sum = multi_label ? 1 : std::accumulate(row.begin(), row.end(), 0.0);
    for (double& value : row) value /= sum;
  }
  return out;
}

Hash256 ClassifierHead::fingerprint() const {
  Sha256 hash;
  hash.add_u64(static_cast<std::uint64_t>(pooling)).add_u64(multi_label ? 1 : 0);
  hash.add_u64(static_cast<std::uint64_t>(nonlinearity));
  for (const DenseLayer* layer : {&inner, &output})
    hash.add_field(raw_bytes(layer->weight.values())).add_field(raw_bytes(layer->bias));
  hash.add_field(raw_bytes(norm_gain)).add_field(raw_bytes(norm_bias));
  for (const std::string& label : labels) hash.add_field(label);
  return hash.finish();
}

}  // namespace hippocrypt::model
