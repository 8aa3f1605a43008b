#include "clinical/heads/head_loss.hpp"

#include <cmath>
#include <limits>

#include "base/gemm/gemm.hpp"
#include "clinical/heads/assertion_head.hpp"
#include "clinical/heads/link_head.hpp"
#include "clinical/heads/mention_loss.hpp"

namespace hippocrypt::task {
namespace {

constexpr float mention_weight = 2;

/// Replaces logits by their probabilities, and returns the cross-entropy of `target`.
template <class T>
T softmax_with_loss(std::span<T> values, std::size_t target) {
  const T largest = std::ranges::max(values), margin = largest - values[target];
  T sum = 0;
  for (T& value : values) {
    // The bound keeps subnormal numbers, which are slow, out of the gradients.
    value = std::exp(std::max(value - largest, T{-30}));
    sum += value;
  }
  for (T& value : values) value /= sum;
  return margin + std::log(sum);
}

float tags_loss(std::span<const std::uint8_t> targets, std::span<float> logits) {
  float loss = 0;
  for (std::size_t kind = 0; kind < targets.size(); ++kind) {
    const std::uint8_t target = targets[kind];
    if (target == unannotated_target) {
      logits[2 * kind + begin_tag] = logits[2 * kind + inside_tag] = 0;
      continue;
    }
    HIPPOCRYPT_CHECK(target <= inside_tag);
    const float weight = target == outside_tag ? 1 : mention_weight;
    TagProbabilities own = logits_of_kind(logits, kind);
    loss += weight * softmax_with_loss<float>(own, target);
    own[target] -= 1;
    logits[2 * kind + begin_tag] = weight * own[begin_tag];
    logits[2 * kind + inside_tag] = weight * own[inside_tag];
  }
  logits[0] = 0;
  return loss;
}

float one_label_loss(std::span<const std::uint8_t> targets, std::span<float> logits) {
  std::size_t target = 0;
  for (std::size_t label = 0; label < targets.size(); ++label) {
    target = targets[label] == 1 ? label : target;
    if (targets[label] == unannotated_target) logits[label] = std::numeric_limits<float>::lowest();
  }
  const float loss = softmax_with_loss(logits, target);
  logits[target] -= 1;
  const float is_known = targets[target] == unannotated_target ? 0 : 1;
  for (float& error : logits) error *= is_known;
  return is_known * loss;
}

float several_labels_loss(std::span<const std::uint8_t> targets, std::span<float> logits,
                          float positive_weight) {
  float loss = 0;
  for (std::size_t label = 0; label < targets.size(); ++label) {
    if (targets[label] == unannotated_target) {
      logits[label] = 0;
      continue;
    }
    HIPPOCRYPT_CHECK(targets[label] <= 1);
    std::array own{0.0F, logits[label]};
    loss +=
        (targets[label] == 1 ? positive_weight : 1) * softmax_with_loss<float>(own, targets[label]);
    logits[label] = targets[label] == 1 ? -positive_weight * own[0] : own[1];
  }
  return loss;
}

}  // namespace

Matrix head_logits(ConstMatrixView head, ConstMatrixView features) {
  const std::size_t hidden = features.cols();
  HIPPOCRYPT_CHECK(head.cols() == hidden + 1);
  Matrix logits = Matrix::for_overwrite(features.rows(), head.rows());
  if (logits.size() == 0) return logits;
  for (std::size_t row = 0; row < logits.rows(); ++row) {
    for (std::size_t output = 0; output < head.rows(); ++output)
      logits(row, output) = head(output, hidden);
  }
  gemm(Transpose::no, features, Transpose::yes, head.columns(0, hidden), logits.view(), true);
  return logits;
}

TagProbabilities tag_probabilities(std::span<const float> logits, std::size_t kind) {
  TagProbabilities own = logits_of_kind(logits, kind);
  softmax_with_loss<float>(own, 0);
  return own;
}

std::vector<double> label_probabilities(const TaskConfig& task, std::span<const float> logits) {
  std::vector<double> values(logits.begin(), logits.end());
  for (const LabelField& field : label_fields(task)) {
    if (field.multi_label) {
      for (double& value : field.of(values)) value = 1 / (1 + std::exp(-value));
    } else {
      softmax_with_loss<double>(field.of(values), 0);
    }
  }
  return values;
}

double field_loss(const LabelField& field, std::span<const std::uint8_t> targets,
                  std::span<float> logits, float positive_weight) {
  return static_cast<double>(
      field.multi_label ? several_labels_loss(field.of(targets), field.of(logits), positive_weight)
                        : one_label_loss(field.of(targets), field.of(logits)));
}

double head_loss(HeadLayout layout, std::span<const std::uint8_t> targets, MatrixView logits) {
  HIPPOCRYPT_CHECK(layout.has_tags() && logits.cols() == layout.outputs());
  HIPPOCRYPT_CHECK(targets.size() == logits.rows() * layout.targets());
  double loss = assertion_loss(layout, targets, logits) + link_loss(layout, targets, logits);
  if (layout.scores_mentions()) return loss + mention_loss(layout, targets, logits);
  for (std::size_t row = 0; row < logits.rows(); ++row) {
    const auto own = targets.subspan(row * layout.targets(), layout.values);
    loss += static_cast<double>(tags_loss(own, logits.row(row)));
  }
  return loss;
}

}  // namespace hippocrypt::task
