#pragma once
// Steers an answer towards the listed values whose names its input mentions. A private model cannot
// learn a value that few patients have, but the lists are public, so this costs no privacy budget.

#include "model/inference/generation.hpp"
#include "task/config/answer_form.hpp"
#include "task/names/phrase_matcher.hpp"

namespace hippocrypt::task {

/// Any number of threads may use it.
class MentionedValues {
 public:
  explicit MentionedValues(const TaskConfig& task);

  /// Returns a bias under which each token gains as much as the best value that it may lead to. A
  /// value gains about `bonus` for each rare piece of four letters that the input has of its name,
  /// unless that mention is negated. This object must outlive the result.
  model::ChoiceBias bias_for(std::string_view input, double bonus) const;

 private:
  std::shared_ptr<const AnswerForm> form_;
  std::vector<PhraseMatcher> matchers_;  ///< of each field
};

}  // namespace hippocrypt::task
