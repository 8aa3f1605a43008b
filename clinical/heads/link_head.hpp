// Decides to which mentions of its sentence or item a mention belongs, as a dose does to its drug.
//
// A pair's score is linear in the mean features of both mentions, of the words between them and of
// the two words around them, so this head is only further outputs for each word. A fixed term
// prefers near pairs within the same brackets and clause. A set of a mention's links is as likely
// as the exponential of their summed scores, but the empty set is rare. Each mention has at most
// eight candidates.
#pragma once

#include <map>

#include "base/matrix.hpp"
#include "clinical/heads/word_windows.hpp"
#include "task/prediction.hpp"

namespace hippocrypt::task {

// The functions below take a row for each visible word, and do nothing without links.

/// Fills in the targets for links. The tags and the marks of the rows must be there.
/// Returns, by name, how many marked links of the task they cannot express.
std::map<std::string, std::size_t> set_link_targets(const TaskConfig& task,
                                                    AnnotatedValues annotated,
                                                    const WordWindows& cut,
                                                    std::span<const notes::Mention> mentions,
                                                    std::span<std::uint8_t> targets);

/// Returns the negative log-likelihood of the links between the marked mentions, and replaces the
/// links' logits by its gradient.
double link_loss(const HeadLayout& layout, std::span<const std::uint8_t> targets,
                 MatrixView logits);

/// Replaces the links of all mentions by those between the mentions that reach `least_confidence`.
void decide_links(const TaskConfig& task, const WordWindows& cut, ConstMatrixView logits,
                  double least_confidence, std::span<notes::Mention> mentions);

}  // namespace hippocrypt::task
