#include "federation/client/training/head_gradients.hpp"

#include <limits>

#include "base/gemm/gemm.hpp"
#include "base/parallel.hpp"
#include "task/heads/head_loss.hpp"

namespace hippocrypt::federation {
namespace {

/// A unit without rows has no loss, and a gradient of zeros.
double loss_without_rows(std::span<float> gradient) {
  std::ranges::fill(gradient, 0.0F);
  return std::numeric_limits<double>::quiet_NaN();
}

/// Returns the unit's mean loss. Adds to `state_gradient`, and writes a nonempty `head_gradient`.
double unit_backward(task::HeadLayout layout, const Matrix& head,
                     std::span<const TokenSequence> sequences, ConstMatrixView states,
                     MatrixView state_gradient, std::span<float> head_gradient) {
  const task::HeadRows rows = task::pool_rows(layout, sequences, states);
  const std::size_t count = rows.features.rows(), hidden = states.rows();
  if (count == 0) return loss_without_rows(head_gradient);
  Matrix logits = task::head_logits(head, rows.features);
  const double sum = task::head_loss(layout, rows.targets, logits.view());
  Matrix row_gradient = Matrix::for_overwrite(count, hidden);
  gemm<float>(Transpose::no, logits, Transpose::no, head.view().columns(0, hidden),
              row_gradient.view());
  task::pool_rows_backward(layout, sequences, states, row_gradient, state_gradient);
  if (!head_gradient.empty()) {
    HIPPOCRYPT_CHECK(head_gradient.size() == head.size());
    const MatrixView out{head_gradient.data(), head.rows(), head.cols(), head.cols()};
    const std::vector<float> ones(count, 1.0F);
    gemm<float>(Transpose::yes, logits, Transpose::no, rows.features, out.columns(0, hidden));
    gemm<float>(Transpose::yes, logits, Transpose::no, {ones.data(), count, 1},
                out.columns(hidden, 1));
  }
  return sum / static_cast<double>(count);
}

}  // namespace

std::vector<std::uint8_t> head_targets(task::HeadLayout layout,
                                       std::span<const TokenSequence> sequences) {
  std::vector<std::uint8_t> targets;
  for (std::size_t s = 0; s < sequences.size(); ++s) {
    const TokenSequence& own = sequences[s];
    if (layout.has_tags() || s == 0 || own.document != sequences[s - 1].document)
      targets.insert(targets.end(), own.row_targets.begin(), own.row_targets.end());
  }
  return targets;
}

TokenSequence dummy_sequence(std::size_t tokens, const std::optional<task::HeadLayout>& layout) {
  TokenSequence dummy{std::vector<std::uint32_t>(tokens), std::vector<bool>(tokens, !layout)};
  dummy.learned.front() = false;
  if (!layout) return dummy;
  const auto width = static_cast<std::uint32_t>(layout->has_tags() ? 1 : tokens);
  for (std::uint32_t at = 0; at < tokens; at += width) dummy.rows.push_back({at, width});
  dummy.row_targets.resize(dummy.rows.size() * layout->targets());
  return dummy;
}

WhitenedHead::WhitenedHead(task::HeadLayout layout, const Matrix& raw, const Matrix& inverse,
                           double scale)
    : layout_{layout}, transposed_{raw.cols(), raw.rows()}, scale_{static_cast<float>(scale)} {
  gemm<float>(Transpose::yes, inverse, Transpose::yes, raw, transposed_.view());
}

Matrix WhitenedHead::logits(ConstMatrixView rows) const {
  Matrix out = Matrix::for_overwrite(rows.rows(), transposed_.cols());
  gemm<float>(Transpose::no, rows, Transpose::no, transposed_, out.view());
  return out;
}

double WhitenedHead::loss(ConstMatrixView rows, std::span<const std::uint8_t> targets,
                          std::span<float> gradient) const {
  HIPPOCRYPT_CHECK(gradient.size() == transposed_.size());
  if (rows.rows() == 0) return loss_without_rows(gradient);
  Matrix errors = logits(rows);
  const double sum = task::head_loss(layout_, targets, errors.view());
  for (float& value : errors.values()) value *= scale_;
  gemm<float>(Transpose::yes, errors, Transpose::no, rows,
              {gradient.data(), errors.cols(), rows.cols(), rows.cols()});
  return sum / static_cast<double>(rows.rows());
}

HeadBackward head_backward(task::HeadLayout layout, const Matrix& head, const MicroBatch& batch,
                           const Matrix& states, bool is_trained, std::size_t threads) {
  const std::size_t members = batch.members.size();
  HeadBackward out{Matrix{states.rows(), states.cols()},
                   Matrix{members, is_trained ? head.size() : 0}, std::vector<double>(members)};
  run_pieces(members, threads, [&](std::size_t i, std::size_t) {
    out.losses[i] =
        unit_backward(layout, head, batch.members[i], batch.columns_of(i, states.view()),
                      batch.columns_of(i, out.state_gradient.view()), out.gradients.row(i));
  });
  return out;
}

}  // namespace hippocrypt::federation
