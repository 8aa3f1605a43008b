#pragma once
// Decides the assertions of a mention, whatever its kind, with a sigmoid for each.
//
// The logit is pooled from three outputs of each word in the mention's sentence and heading
// (assertion_pooling.hpp). This head is therefore only further outputs for each word, and it is
// trained, clipped and stored as one matrix with the tags.

#include "base/matrix.hpp"
#include "clinical/heads/word_windows.hpp"
#include "task/config/assertions.hpp"
#include "task/config/head_outputs.hpp"
#include "task/prediction.hpp"

namespace hippocrypt::task {

// The functions below take a row for each visible word, and do nothing without assertions.

/// Fills in the targets behind the tags. Of mentions that begin with one word, the first is
/// learned.
void set_assertion_targets(const TaskConfig& task, AnnotatedValues annotated,
                           std::string_view document, const WordWindows& cut,
                           std::span<const notes::Mention> mentions,
                           std::span<std::uint8_t> targets);

/// Returns the cross-entropy of all mentions, and replaces the assertions' logits by its gradient.
double assertion_loss(HeadLayout layout, std::span<const std::uint8_t> targets, MatrixView logits);

/// Sets those prefixes of the facts' kinds that the task has learned, and keeps the others. Facts
/// that have become the same are joined.
void decide_assertions(const TaskConfig& task, std::string_view document, const WordWindows& cut,
                       ConstMatrixView logits, std::vector<notes::Mention>& facts);

}  // namespace hippocrypt::task
