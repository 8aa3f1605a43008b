#include "model/linear/composed_weights.hpp"

#include <algorithm>
#include <cmath>

#include "base/gemm/gemm.hpp"
#include "base/parallel.hpp"

namespace hippocrypt::model {
namespace {

/// Whole numbers of 18 bits and a sign: up to 2^17 of their products add up exactly in a double,
/// in whatever order.
struct FixedPoint {
  MatrixT<double> values;
  double step = 1;
};

/// The rows are multiplied by `gain` first, unless that is empty.
FixedPoint to_fixed_point(ConstMatrixView matrix, std::span<const float> gain) {
  FixedPoint out{{matrix.rows(), matrix.cols()}};
  double largest = 0;
  for (std::size_t r = 0; r < matrix.rows(); ++r) {
    const double factor = gain.empty() ? 1 : static_cast<double>(gain[r]);
    for (std::size_t c = 0; c < matrix.cols(); ++c) {
      out.values(r, c) = factor * static_cast<double>(matrix(r, c));
      largest = std::max(largest, std::abs(out.values(r, c)));
    }
  }
  if (largest > 0) out.step = largest * 0x1p-18;
  for (double& value : out.values.values()) value = std::rint(value / out.step);
  return out;
}

/// reader·diag(gain)·writer.
Matrix compose(const Matrix& reader, std::span<const float> gain, const Matrix& writer,
               std::size_t threads) {
  const FixedPoint right = to_fixed_point(writer, gain);
  Matrix out{reader.rows(), writer.cols()};
  run_ranges(reader.rows(), 256, threads, [&](std::size_t first, std::size_t count) {
    const FixedPoint left = to_fixed_point(reader.view().row_block(first, count), {});
    MatrixT<double> sums{count, writer.cols()};
    gemm<double>(Transpose::no, left.values, Transpose::no, right.values, sums.view());
    const double step = left.step * right.step;
    std::transform(sums.values().begin(), sums.values().end(), out.row(first).data(),
                   [step](double sum) { return static_cast<float>(sum * step); });
  });
  return out;
}

}  // namespace

Status check_composable(const ModelConfig& config) {
  if (config->is_encoder()) {
    return Error{Errc::unsupported,
                 "two round trips a layer speed up generation, which an encoder does not do; leave "
                 "out encryption.two_trips and --two-trips"};
  }
  if (config->post_norms) {
    return Error{Errc::unsupported,
                 "this model normalises the outputs of o and down, so a layer needs four round "
                 "trips; leave out encryption.two_trips and --two-trips"};
  }
  return {};
}

Matrix composed_matrix(const Model& model, LinearSite site, std::size_t threads) {
  const BaseWeights& base = model.base;
  const std::uint32_t b = site.block;
  if (site.group == LinearGroup::out_gate_up) {
    return compose(base.at({b, LinearGroup::gate_up}), model.client.ffn_norm[b],
                   base.at({b, LinearGroup::attention_out}), threads);
  }
  return compose(base.at({b + 1, LinearGroup::qkv}), model.client.attention_norm[b + 1],
                 base.at({b, LinearGroup::down}), threads);
}

Status offer_composed(Model& model, std::size_t threads) {
  HIPPOCRYPT_TRY_VOID(check_composable(model.config));
  model.base.composed.resize(model.base.blocks.size());
  for (const LinearSite site : linear_sites(0, model.base.blocks.size(), {.composed = true})) {
    if (is_composed(site.group)) model.base.at(site) = composed_matrix(model, site, threads);
  }
  return {};
}

}  // namespace hippocrypt::model
