#pragma once
// What the task generation asks: an answer in free text. Prose is scored by ROUGE and by its
// content, and codes, lists and JSON by their items.

#include "task/task.hpp"

namespace hippocrypt::task {

class AnswerTask : public Task {
 public:
  const TaskType& type() const override { return generation_type(); }
  bool has_answer(const notes::Note& note, const TaskConfig& config) const override;
  Result<ScoredModel> question(const TaskModel& model, const TaskConfig& own,
                               std::span<const notes::Note> notes,
                               const Request& request) const override;
  void count(const Request& request, const Document& document, const Prediction& prediction,
             std::span<double> counts) const override;
  /// Returns copying the input, and always giving the commonest answer.
  std::vector<ScoredModel> baselines(const ScoredModel& scored) const override;
  std::optional<Notice> measure_warning(const ScoredModel& answered) const override;
  std::optional<AnswerContent> content(const ScoredModel& answered) const override;
  Result<Report> report(const ReportInput& input) const override;
  std::vector<Mistake> mistakes(const Request& request, const Document& document,
                                const Prediction& prediction) const override;
};

}  // namespace hippocrypt::task
