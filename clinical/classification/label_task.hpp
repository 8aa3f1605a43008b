#pragma once
// Asks for the labels of a document. A subclass says how a model learns and chooses them.

#include "task/config/label_fields.hpp"
#include "task/task.hpp"

namespace hippocrypt::task {

class LabelTask : public Task {
 public:
  const TaskType& type() const override { return classification_type(); }
  void count(const Request& request, const Document& document, const Prediction& prediction,
             std::span<double> counts) const override;
  /// Refuses an adapter of another task, unusable flags, and flags against the record.
  Result<TaskConfig> settled(const TaskModel& session, const TaskConfig& flags) const override;
  bool has_answer(const notes::Note& note, const TaskConfig& config) const override;
  Result<Documents> known_documents(std::span<const notes::Note> notes,
                                    const TaskConfig& config) const override;
  Result<ScoredModel> question(const TaskModel& model, const TaskConfig& own,
                               std::span<const notes::Note> notes,
                               const Request& request) const override;
  void assume_counts(const Request& request, const Document& document, bool is_wrong,
                     std::span<double> counts) const override;
  Result<Report> report(const ReportInput& input) const override;
  std::vector<Mistake> mistakes(const Request& request, const Document& document,
                                const Prediction& prediction) const override;
};

/// Returns the probabilities of a document or a patient from those of the windows; none without
/// windows.
std::vector<double> combine(std::span<const WindowLabels> windows, bool multi_label);

/// Completes the predictions of documents whose `by_window` is filled.
void combine_windows(const TaskConfig& task, std::span<const Document> documents,
                     Predictions& results);

/// Returns the places of the chosen labels, ascending: the likeliest (of equals the first), or with
/// multi_label all above the threshold. Returns none for no probabilities.
std::vector<std::size_t> chosen_labels(std::span<const double> probabilities, bool multi_label,
                                       double threshold = 0.5);
/// Does the same for one field of an answer, by the answer's threshold.
std::vector<std::size_t> chosen_labels(const Prediction& answer, const LabelField& field);
/// Does the same for each field of the task.
std::vector<std::size_t> chosen_labels(std::span<const double> probabilities,
                                       const TaskConfig& task, double threshold);

}  // namespace hippocrypt::task
