#include "federation/client/training/output_gradients.hpp"

#include <algorithm>
#include <array>
#include <cmath>
#include <numeric>

#include "base/gemm/gemm.hpp"
#include "model/core/transpose.hpp"
#include "model/transformer/chunked_softmax.hpp"

namespace hippocrypt::federation {
namespace {

using model::PredictionSummary;

/// The rounding of a summary hides a smaller probability of the other tokens.
constexpr double least_other_share = 1e-5;
/// Training lowers the target's logit by so much, so that it stays ahead in spite of the noise.
constexpr float target_margin = 2;
/// A token's error is divided by the root of this plus its length. That spreads the clipping norm
/// over a unit's tokens.
constexpr double least_error = 0.01;
/// A gradient of this length is one clipping norm, so most units use all of theirs.
constexpr double full_gradient = 0.3;
/// A gradient keeps the rows of so many classes, and so many more for each token. The others are
/// nearly zero, and rounding them all to the grid would take most of a step.
constexpr std::size_t least_kept_classes = 16, kept_classes_per_token = 3;

float squared_length(std::span<const float> values) {
  constexpr std::size_t lanes = 16;
  std::array<float, lanes> sums{};
  for (; values.size() >= lanes; values = values.subspan(lanes)) {
    for (std::size_t lane = 0; lane < lanes; ++lane) sums[lane] += values[lane] * values[lane];
  }
  for (const float value : values) sums[0] += value * value;
  return std::accumulate(sums.begin(), sums.end(), 0.0F);
}

void scale_values(std::span<float> values, double factor) {
  for (float& value : values) value *= static_cast<float>(factor);
}

float logit_of_share(double share, std::span<const float> summary) {
  return summary[PredictionSummary::log_sum] +
         static_cast<float>(std::log(std::max(share, least_other_share)));
}

/// Turns the logits (classes, rows) into probabilities, and returns each column's log-sum-exp.
std::vector<float> take_softmax(Matrix& logits) {
  model::ChunkedSoftmaxT<float> softmax{1, logits.cols()};
  std::vector<float> log_sums(logits.cols());
  softmax.exponentiate(0, logits.view());
  softmax.join(log_sums);
  softmax.to_probabilities(0, std::vector<float>(logits.cols(), 1), logits.view());
  return log_sums;
}

/// Returns the classes with the largest errors, in ascending order.
std::vector<std::size_t> largest_classes(ConstMatrixView errors) {
  std::vector<float> squares(errors.cols());
  for (std::size_t t = 0; t < errors.rows(); ++t) {
    const std::span<const float> row = errors.row(t);
    for (std::size_t k = 0; k < row.size(); ++k) squares[k] += row[k] * row[k];
  }
  // NaN cannot be sorted. It is kept, so that the accumulator rejects the unit.
  std::ranges::replace_if(
      squares, [](float square) { return std::isnan(square); }, HUGE_VALF);
  std::vector<std::size_t> classes(squares.size());
  std::iota(classes.begin(), classes.end(), std::size_t{0});
  const std::size_t kept =
      std::min(classes.size(), least_kept_classes + kept_classes_per_token * errors.rows());
  std::ranges::nth_element(classes, classes.begin() + static_cast<std::ptrdiff_t>(kept),
                           std::greater{}, [&](std::size_t k) { return squares[k]; });
  classes.resize(kept);
  std::ranges::sort(classes);
  return classes;
}

}  // namespace

Result<LoadedOutput> LoadedOutput::of(const model::LoraAdapter& adapter,
                                      const model::AnswerModel& base) {
  const model::OutputRows output = output_rows_of(&adapter);
  HIPPOCRYPT_TRY(Matrix base_rows, base.output_matrix_rows(output.tokens));
  return LoadedOutput{adapter, output, std::move(base_rows)};
}

LoadedOutput::LoadedOutput(const model::LoraAdapter& adapter, const model::OutputRows& output,
                           Matrix base_rows)
    : layout_{adapter.config().output()},
      whitening_{layout_.whitening_in(adapter.output().values()).data(), layout_.hidden,
                 layout_.hidden},
      tokens_{output.tokens},
      selected_{output.tokens.size()},
      classes_(layout_.vocab, static_cast<std::uint16_t>(selected_)),
      base_rows_{std::move(base_rows)},
      rows_{base_rows_} {
  HIPPOCRYPT_CHECK(selected_ <= UINT16_MAX);
  for (std::size_t slot = 0; slot < selected_; ++slot) {
    classes_[output.tokens[slot]] = static_cast<std::uint16_t>(slot);
    const std::span<float> row = rows_.row(slot).first(layout_.hidden);
    std::ranges::transform(row, output.rows.row(slot), row.begin(), std::plus{});
  }
}

Matrix LoadedOutput::whitened(const AnswerRows& rows) const {
  Matrix states = Matrix::for_overwrite(rows.targets.size(), layout_.hidden);
  gemm<float>(Transpose::no, rows.states(), Transpose::yes, whitening_, states.view());
  return states;
}

double LoadedOutput::likely_selected_share(std::span<const float> summary) const {
  double share = 0;
  for (std::size_t i = 0; i < PredictionSummary::likeliest; ++i) {
    const float token = summary[PredictionSummary::tokens + i];
    const bool is_token = token >= 0 && token < static_cast<float>(layout_.vocab);
    if (is_token && is_selected(static_cast<std::uint32_t>(token)))
      share += std::exp(double{summary[PredictionSummary::logits + i]} -
                        double{summary[PredictionSummary::log_sum]});
  }
  return share;
}

Matrix LoadedOutput::class_logits(const Matrix& weights, const AnswerRows& rows) const {
  const std::size_t count = rows.targets.size();
  Matrix logits = Matrix::for_overwrite(selected_ + 1, count);
  for (std::size_t k = 0; k < selected_; ++k)
    std::ranges::fill(logits.row(k), weights.row(k).back());
  if (selected_ > 0) {
    gemm<float>(Transpose::no, weights.view().columns(0, layout_.hidden), Transpose::yes,
                rows.states(), logits.view().row_block(0, selected_), true);
  }
  // This counts the selected tokens that the base model finds unlikely twice, which steps can bear.
  for (std::size_t t = 0; t < count; ++t)
    logits(selected_, t) =
        logit_of_share(1 - likely_selected_share(rows.summary(t)), rows.summary(t));
  return logits;
}

std::vector<float> LoadedOutput::losses(const AnswerRows& rows) const {
  if (rows.targets.empty()) return {};
  const Matrix base = class_logits(base_rows_, rows);
  Matrix logits = class_logits(rows_, rows);
  std::vector<float> losses(rows.targets.size());
  for (std::size_t t = 0; t < losses.size(); ++t) {
    const std::span<const float> summary = rows.summary(t);
    const auto likeliest = summary.subspan(PredictionSummary::tokens, PredictionSummary::likeliest);
    double others = 1 - likely_selected_share(summary);
    for (std::size_t k = 0; k < selected_; ++k) {
      if (std::ranges::count(likeliest, static_cast<float>(tokens_[k])) == 0)
        others -= std::exp(double{base(k, t)} - double{summary[PredictionSummary::log_sum]});
    }
    logits(selected_, t) = logit_of_share(others, summary);
    const std::size_t target = class_of(rows.targets[t]);
    losses[t] = target < selected_ ? -logits(target, t) : -summary[PredictionSummary::target_logit];
  }
  std::ranges::transform(losses, take_softmax(logits), losses.begin(), std::plus{});
  return losses;
}

Matrix LoadedOutput::errors(const AnswerRows& rows, std::vector<float>& losses) const {
  const std::size_t count = rows.targets.size();
  Matrix logits = class_logits(rows_, rows);
  losses.resize(count);
  for (std::size_t t = 0; t < count; ++t) {
    float& own = logits(class_of(rows.targets[t]), t);
    own -= target_margin;
    losses[t] = -own;
  }
  std::ranges::transform(losses, take_softmax(logits), losses.begin(), std::plus{});
  Matrix errors = Matrix::for_overwrite(count, selected_ + 1);
  model::transpose_into<float>(logits, errors.view());
  for (std::size_t t = 0; t < count; ++t) {
    errors(t, class_of(rows.targets[t])) -= 1;
    const double length = std::sqrt(double{squared_length(errors.row(t))});
    scale_values(errors.row(t), 1 / std::sqrt(length + least_error));
  }
  return errors;
}

void LoadedOutput::write_gradient(ConstMatrixView errors, ConstMatrixView whitened, double room,
                                  SparseGradient& gradient) const {
  const std::size_t hidden = layout_.hidden;
  const std::vector<std::size_t> classes = largest_classes(errors);
  Matrix kept = Matrix::for_overwrite(classes.size(), errors.rows());
  for (std::size_t t = 0; t < errors.rows(); ++t) {
    // Each token counts alike, whatever the length of its state.
    const float length = std::sqrt(squared_length(whitened.row(t))) + 1e-20F;
    for (std::size_t k = 0; k < classes.size(); ++k) kept(k, t) = errors(t, classes[k]) / length;
  }
  gradient.ranges.clear();
  for (const std::size_t k : classes)
    gradient.ranges.push_back({(k < selected_ ? k : layout_.slots) * hidden, hidden});
  gradient.values.resize(classes.size() * hidden);
  gemm<float>(Transpose::no, kept, Transpose::no, whitened,
              {gradient.values.data(), classes.size(), hidden, hidden});
  const double length = std::sqrt(double{squared_length(gradient.values)});
  scale_values(gradient.values, room / std::max(length, full_gradient));
}

}  // namespace hippocrypt::federation
