#pragma once
// Compares the answers of different patients, to tell what a model scores without reading its
// input.

#include <optional>
#include <string>
#include <vector>

#include "task/scoring/report.hpp"

namespace hippocrypt::task {

/// Returns, for each document, the reference that the most patients have. Among equally frequent
/// ones, it is the one that scores best against the others. A reference that only one patient has
/// is not given to that patient.
std::vector<std::string> commonest_answers(const ScoredModel& scored);

/// Holds figures about one document of each of at most 200 patients. All shares are from 0 to 1.
struct AnswerVariety {
  std::size_t patients = 0;
  /// These are the largest shares of the answers, and of the references, that resemble one text.
  double alike_answers = 0, alike_references = 0;
  double own_score = 0;        ///< is the answers' measure against their own references
  double other_score = 0;      ///< is their measure against other patients' references
  double reference_score = 0;  ///< is the references' measure against each other
  bool has_quotes = false;     ///< The figures leave quotes out, which would hide a stock answer.
  AnswerKind kind = AnswerKind::prose;

  /// Warns if nearly everybody gets the same answer, or variants of it.
  std::optional<Notice> warning() const;
};

AnswerVariety variety_of(const ScoredModel& answered);

}  // namespace hippocrypt::task
