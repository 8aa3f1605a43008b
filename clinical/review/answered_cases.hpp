#pragma once
// Compares a classifier's rows with what is known, as a user who reads its table would: a value is
// wrong where the registry has a blank, or one outside the list.

#include "app/inference/pipeline/pipeline.hpp"
#include "clinical/review/triage.hpp"
#include "task/scoring/report.hpp"

namespace hippocrypt::app {

struct AnsweredCase {
  const notes::Note* note = nullptr;
  task::Prediction answer = {};  ///< has only its probabilities and doubts
};
using AnsweredCases = std::vector<AnsweredCase>;

/// Answers each case in which any field is known, or each of its notes, in an order that is as good
/// as random. What `answered` holds is not computed again. Errors: those of Pipeline::predict.
Result<AnsweredCases> answer_known_cases(const Pipeline& pipeline,
                                         std::span<const notes::Note> notes,
                                         const task::ScoredModel& answered, bool by_case,
                                         ProgressListener& progress);

/// Returns nothing where the field is unknown.
std::optional<bool> is_right_answer(const notes::Note& note, const task::Prediction& answer,
                                    const task::TaskConfig& task, const task::LabelField& field);

HeldoutScores scores_of_cases(const task::TaskConfig& task, const AnsweredCases& cases);

/// Returns the accuracy of whole rows and of each field, with its worst values.
nlohmann::ordered_json delivered_rows(const task::TaskConfig& task, const AnsweredCases& cases);

}  // namespace hippocrypt::app
