#pragma once
// Decides whether references are prose or values, and scores one answer accordingly.

#include <string_view>

#include "task/answers/answer_kind.hpp"
#include "task/answers/rouge.hpp"
#include "task/scoring/report.hpp"

namespace hippocrypt::task {

/// Returns prose if the items have more than six words on average, or at least two in a text that
/// ends as a sentence. Words with digits do not count, and JSON is never prose.
AnswerKind kind_of_reference(std::string_view reference);

/// Finds the kind that most of the references' text has. Blanks and short answers such as "None"
/// therefore do not outvote prose.
class KindVote {
 public:
  void add(std::string_view reference);
  AnswerKind kind() const {
    return 2 * prose_bytes_ > all_bytes_ ? AnswerKind::prose : AnswerKind::values;
  }

 private:
  std::size_t all_bytes_ = 0, prose_bytes_ = 0;
};

/// Returns the request's kind, or else the vote of the references.
AnswerKind answer_kind_of(const ScoredModel& scored);

/// Returns the words of prose, or the distinct items of values. Items are sorted, so rouge_l() of
/// two such lists is the F1 of their sets. A text without any is its own unit, and equals itself.
RougeWords compared_units(AnswerKind kind, std::string_view text);

/// Returns the ROUGE-L of prose, or the F1 of items. An exact match has 1.
double answer_score(AnswerKind kind, std::string_view reference, std::string_view answer);

}  // namespace hippocrypt::task
