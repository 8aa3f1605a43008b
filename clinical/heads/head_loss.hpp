#pragma once
// The logits, probabilities and loss of a trained head.

#include <array>
#include <span>

#include "base/matrix.hpp"
#include "task/config/head_outputs.hpp"
#include "task/config/label_fields.hpp"

namespace hippocrypt::task {

/// A word's target for one kind. A document's target for one label is 0 or 1.
inline constexpr std::uint8_t outside_tag = 0, begin_tag = 1, inside_tag = 2;
/// This target takes a kind or a label out of the loss, because the notes are not annotated for it.
inline constexpr std::uint8_t unannotated_target = 3;
/// The tags that a list of terms gives have the first of these added, so an unmatched word has just
/// that. It may still be in a mention, which is less likely for a filler such as "of" or a comma.
inline constexpr std::uint8_t unlisted_tag = 4, unlisted_filler_tag = 7;

/// Holds a word's probabilities for one kind, by tag.
using TagProbabilities = std::array<float, 3>;

/// Takes a head (outputs, hidden + 1), whose last column is the bias, and features (rows, hidden).
/// Returns (rows, outputs).
Matrix head_logits(ConstMatrixView head, ConstMatrixView features);

/// These take the logits of one row.
inline std::array<float, 3> logits_of_kind(std::span<const float> logits, std::size_t kind) {
  return {logits[0], logits[2 * kind + begin_tag], logits[2 * kind + inside_tag]};
}
TagProbabilities tag_probabilities(std::span<const float> logits, std::size_t kind);
std::vector<double> label_probabilities(const TaskConfig& task, std::span<const float> logits);

/// Takes one case, returns the field's cross-entropy, and replaces its logits by their gradient. A
/// field whose targets are all unannotated has neither.
/// `positive_weight` weighs the labels that a case has, in a field with several values.
double field_loss(const LabelField& field, std::span<const std::uint8_t> targets,
                  std::span<float> logits, float positive_weight = 1);

/// Returns the cross-entropy in nats, summed over all words and their kinds, and replaces
/// `logits` (rows, outputs) by its gradient. A word weighs more for the kinds that mark it, and a
/// head for whole mentions has mention_loss() instead. A row's gradient depends on no other window,
/// and may be NaN if a logit of its own is not finite.
/// O is not trained and gets no gradient: it adds nothing, but would take up the clipping norm.
double head_loss(HeadLayout layout, std::span<const std::uint8_t> targets, MatrixView logits);

}  // namespace hippocrypt::task
