#include "federation/client/training/head_gradients.hpp"

#include <limits>

#include "base/gemm/gemm.hpp"
#include "base/parallel.hpp"
#include "federation/client/training/lot_gradients.hpp"

namespace hippocrypt::federation {
namespace {

/// A unit without rows has no loss, and a gradient of zeros.
double loss_without_rows(std::span<float> gradient) {
  std::ranges::fill(gradient, 0.0F);
  return std::numeric_limits<double>::quiet_NaN();
}

/// Returns the unit's mean loss. Adds to `state_gradient`, and writes a nonempty `head_gradient`.
double unit_backward(const task::Head& head, const Matrix& weights,
                     std::span<const TokenSequence> sequences, ConstMatrixView states,
                     MatrixView state_gradient, std::span<float> head_gradient) {
  const task::HeadRows rows = head.rows_of_states(sequences, states);
  const std::size_t count = rows.features.rows();
  if (count == 0) return loss_without_rows(head_gradient);
  Matrix errors = head.logits(weights, rows);
  const double sum = head.loss(rows.targets, errors.view());
  head.pool_backward(sequences, states, head.row_gradient(weights, errors), state_gradient);
  if (!head_gradient.empty()) {
    HIPPOCRYPT_CHECK(head_gradient.size() == weights.size());
    head.weight_gradient(rows, errors,
                         {head_gradient.data(), weights.rows(), weights.cols(), weights.cols()});
  }
  return sum / static_cast<double>(count);
}

}  // namespace

TokenSequence dummy_sequence(std::size_t tokens, const task::Head* head) {
  TokenSequence dummy{std::vector<std::uint32_t>(tokens),
                      std::vector<bool>(tokens, head == nullptr)};
  dummy.learned.front() = false;
  if (head == nullptr) return dummy;
  dummy.rows = head->most_ranges(static_cast<std::uint32_t>(tokens));
  dummy.row_targets.resize(dummy.rows.size() * head->layout().targets());
  return dummy;
}

WhitenedHead::WhitenedHead(std::unique_ptr<const task::Head> head, const Matrix& raw,
                           const Matrix& inverse, double scale)
    : head_{std::move(head)},
      transposed_{raw.cols(), raw.rows()},
      scale_{static_cast<float>(scale)} {
  gemm<float>(Transpose::yes, inverse, Transpose::yes, raw, transposed_.view());
}

double WhitenedHead::add_unit(const task::HeadRows& rows, std::optional<std::uint32_t> word_slice,
                              privacy::LotAccumulator& sum) const {
  Matrix errors = rows.features.rows() > 0 ? logits(rows) : Matrix{};
  const double loss = errors.rows() > 0 ? head_->loss(rows.targets, errors.view()) /
                                              static_cast<double>(errors.rows())
                                        : loss_without_rows({});
  if (word_slice) {
    const task::HeadGradient table = head_->word_table(rows, *word_slice, scale_);
    sum.add_sparse(table.places, table.values);
    return loss;
  }
  for (float& value : errors.values()) value *= scale_;
  task::HeadGradient gradient{std::vector<float>(transposed_.size())};
  if (errors.rows() > 0) {
    head_->weight_gradient(
        rows, errors,
        {gradient.values.data(), errors.cols(), transposed_.rows(), transposed_.rows()});
  }
  head_->extend_gradient(rows, errors, gradient);
  gradient.places.empty() ? add_head_gradient(gradient.values, sum)
                          : sum.add_sparse(gradient.places, gradient.values);
  return loss;
}

HeadBackward head_backward(const task::Head& head, const Matrix& weights, const MicroBatch& batch,
                           const Matrix& states, bool is_trained, std::size_t threads) {
  const std::size_t members = batch.members.size();
  HeadBackward out{Matrix{states.rows(), states.cols()},
                   Matrix{members, is_trained ? weights.size() : 0}, std::vector<double>(members)};
  run_pieces(members, threads, [&](std::size_t i, std::size_t) {
    out.losses[i] =
        unit_backward(head, weights, batch.members[i], batch.columns_of(i, states.view()),
                      batch.columns_of(i, out.state_gradient.view()), out.gradients.row(i));
  });
  return out;
}

}  // namespace hippocrypt::federation
