#include "federation/client/training/head_gradients.hpp"

#include <limits>

#include "base/gemm/gemm.hpp"
#include "base/parallel.hpp"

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

/// Returns the features and matches of all units, one after another.
task::HeadRows joined_rows(std::span<const task::HeadRows> units, std::size_t width) {
  std::size_t count = 0;
  for (const task::HeadRows& rows : units) count += rows.features.rows();
  task::HeadRows all{Matrix::for_overwrite(count, width)};
  for (std::size_t first = 0; const task::HeadRows& rows : units) {
    HIPPOCRYPT_CHECK(rows.features.size() == rows.features.rows() * width);
    std::ranges::copy(rows.features.values(), all.features.data() + first * width);
    all.matches.resize(first);
    all.matches.append_range(rows.matches);
    first += rows.features.rows();
  }
  return all;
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

void WhitenedHead::add_units(std::span<const task::HeadRows> units,
                             std::optional<std::uint32_t> word_slice, privacy::LotAccumulator& sum,
                             std::span<double> losses) const {
  const task::HeadRows all = joined_rows(units, transposed_.rows());
  // The logits of a row have the same bits beside any other rows.
  Matrix errors = all.features.rows() > 0 ? logits(all) : Matrix{0, transposed_.cols()};
  std::vector<FactoredGradient> gradients;
  std::vector<Matrix> tabled_labels(units.size());
  for (std::size_t u = 0, first = 0; u < units.size(); ++u) {
    const task::HeadRows& rows = units[u];
    const std::size_t count = rows.features.rows();
    const MatrixView own = errors.view().row_block(first, count);
    losses[u] = count > 0 ? head_->loss(rows.targets, own) / static_cast<double>(count)
                          : loss_without_rows({});
    if (word_slice) {
      gradients.push_back(head_->word_table(rows, *word_slice, scale_, tabled_labels[u]));
    } else {
      for (float& value : std::span{own.data(), count * own.cols()}) value *= scale_;
      gradients.push_back({own, all.features.view().row_block(first, count)});
      head_->extend_gradient(rows, gradients.back());
    }
    first += count;
  }
  sum.add_products(gradients);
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
