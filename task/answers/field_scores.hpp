#pragma once
// Scores each field of written answers by itself.

#include "task/config/answer_form.hpp"
#include "task/task.hpp"

namespace hippocrypt::task {

/// A field of prose is scored by ROUGE-L, and any other by its share of exact values.
class FieldScores {
 public:
  /// The references of `scored` decide which fields are prose.
  FieldScores(const Task& task, const ScoredModel& scored);

  /// Adds a row for each field, and the same figures to the model's entry in JSON.
  void add(const ScoredModel& model, nlohmann::ordered_json& entry);
  /// Returns the table, or nothing for answers without fields.
  std::string text() const;
  /// Counts the references with a value that its field's list lacks.
  std::size_t unlisted_references() const { return unlisted_references_; }

 private:
  const Task& task_;
  AnswerForm form_;
  std::vector<AnswerKind> kinds_;
  std::size_t unlisted_references_ = 0;
  std::vector<std::vector<std::vector<std::string>>> rows_;  ///< of each field
};

}  // namespace hippocrypt::task
