#include "model/lora/unit_gradient.hpp"

#include <algorithm>
#include <complex>
#include <numeric>

#include "base/gemm/gemm.hpp"
#include "base/parallel.hpp"
#include "model/core/numeric.hpp"

namespace hippocrypt::model {
namespace {

/// The gradient of one factor is left * right^T over a unit's tokens. left (rows of the factor,
/// tokens), right (its columns, tokens).
template <class T>
struct Factor {
  ConstMatrixViewT<T> left, right;
  std::size_t size() const { return left.rows() * right.rows(); }
};

/// Calls body(factor) for every trained factor of a layer, in flat order.
template <class T, class Body>
void for_each_factor(const LoraTapeT<T>& tape, std::size_t layer, const Body& body) {
  const LoraBlockTapeT<T>& block = tape.blocks[layer / tape.shapes.size()];
  const std::size_t i = layer % tape.shapes.size();
  const LoraTargetShape& shape = tape.shapes[i];
  const auto group = static_cast<std::size_t>(shape.group);
  if (trains_core(tape.trainable)) body(Factor<T>{block.bdy[i].view(), block.ax[i].view()});
  if (trains_a(tape.trainable)) body(Factor<T>{block.bdy[i].view(), block.x[group].view()});
  if (trains_b(tape.trainable)) {
    body(Factor<T>{block.dy[group].view().row_block(shape.row_begin, shape.out),
                   block.ax[i].view()});
  }
}

/// out (left rows, right rows) = sum over the ranges of left[:,t] * right[:,t]^T.
template <class T>
void outer_products(const Factor<T>& factor, std::span<const SequenceSpan> ranges,
                    MatrixViewT<T> out) {
  bool accumulate = false;
  for (const SequenceSpan& range : ranges) {
    if (range.count == 0) continue;
    gemm<T>(Transpose::no, factor.left.columns(range.begin, range.count), Transpose::yes,
            factor.right.columns(range.begin, range.count), out, accumulate);
    accumulate = true;
  }
  if (accumulate) return;
  for (std::size_t r = 0; r < out.rows(); ++r) std::fill(out.row(r).begin(), out.row(r).end(), T{});
}

std::vector<std::size_t> sizes_of(const std::vector<LoraTargetShape>& shapes, std::size_t blocks,
                                  std::size_t rank, Trainable trainable) {
  std::vector<std::size_t> sizes;
  for (std::size_t block = 0; block < blocks; ++block) {
    for (const LoraTargetShape& shape : shapes) {
      sizes.push_back(rank * ((trains_a(trainable) ? shape.in : 0) +
                              (trains_b(trainable) ? shape.out : 0) +
                              (trains_core(trainable) ? rank : 0)));
    }
  }
  return sizes;
}

}  // namespace

template <class T>
std::vector<std::size_t> layer_sizes(const LoraTapeT<T>& tape) {
  return sizes_of(tape.shapes, tape.blocks.size(), tape.rank, tape.trainable);
}

std::vector<std::size_t> layer_sizes(const LoraAdapter& adapter, Trainable trainable) {
  auto sizes =
      sizes_of(adapter.shapes(), adapter.adapted_blocks(), adapter.config().rank(), trainable);
  if (adapter.head().size() > 0) sizes.push_back(adapter.head().size());
  return sizes;
}

template <class T>
void layer_gradient(const LoraTapeT<T>& tape, std::size_t layer,
                    std::span<const SequenceSpan> unit_ranges, std::span<T> out) {
  std::size_t at = 0;
  for_each_factor(tape, layer, [&](const Factor<T>& factor) {
    HIPPOCRYPT_CHECK(at + factor.size() <= out.size());
    outer_products<T>(
        factor, unit_ranges,
        {out.data() + at, factor.left.rows(), factor.right.rows(), factor.right.rows()});
    at += factor.size();
  });
  HIPPOCRYPT_CHECK(at == out.size());
}

template <class T>
void unit_gradient(const LoraTapeT<T>& tape, std::span<const SequenceSpan> unit_ranges,
                   std::span<T> flat_out, std::size_t threads) {
  const auto sizes = layer_sizes(tape);
  std::vector<std::size_t> begin(sizes.size() + 1);
  std::partial_sum(sizes.begin(), sizes.end(), begin.begin() + 1);
  HIPPOCRYPT_CHECK(flat_out.size() == begin.back());
  run_pieces(sizes.size(), threads, [&](std::size_t layer, std::size_t) {
    layer_gradient<T>(tape, layer, unit_ranges, flat_out.subspan(begin[layer], sizes[layer]));
  });
}

double square_of_layer(std::span<const float> gradient) {
  constexpr std::size_t lanes = 8;
  double sums[lanes] = {};
  const auto square = [&](std::size_t i) {
    return static_cast<double>(gradient[i]) * static_cast<double>(gradient[i]);
  };
  std::size_t i = 0;
  for (; i + lanes <= gradient.size(); i += lanes) {
    for (std::size_t lane = 0; lane < lanes; ++lane) sums[lane] += square(i + lane);
  }
  for (; i < gradient.size(); ++i) sums[0] += square(i);
  return std::accumulate(std::begin(sums), std::end(sums), 0.0);
}

std::vector<double> unit_squares(const LoraTape& tape,
                                 std::span<const std::vector<SequenceSpan>> units,
                                 std::size_t threads) {
  const auto sizes = layer_sizes(tape);
  const std::size_t layers = sizes.size();
  std::vector<double> squares(units.size() * layers, 0.0);
  std::vector<std::vector<float>> memory(threads);
  run_pieces(layers, threads, [&](std::size_t layer, std::size_t worker) {
    std::vector<float>& values = memory[worker];
    values.resize(sizes[layer]);
    for (std::size_t unit = 0; unit < units.size(); ++unit) {
      layer_gradient<float>(tape, layer, units[unit], values);
      squares[unit * layers + layer] = square_of_layer(values);
    }
  });
  return squares;
}

#define HIPPOCRYPT_INSTANTIATE(T)                                                                  \
  template std::vector<std::size_t> layer_sizes<T>(const LoraTapeT<T>&);                           \
  template void layer_gradient<T>(const LoraTapeT<T>&, std::size_t, std::span<const SequenceSpan>, \
                                  std::span<T>);                                                   \
  template void unit_gradient<T>(const LoraTapeT<T>&, std::span<const SequenceSpan>, std::span<T>, \
                                 std::size_t);
HIPPOCRYPT_FOR_EACH_SCALAR(HIPPOCRYPT_INSTANTIATE)
#undef HIPPOCRYPT_INSTANTIATE

}  // namespace hippocrypt::model
