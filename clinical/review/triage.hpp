#pragma once
// Leaves the fields open that a model is not sure of, and sends their cases to the review queue.

#include <mutex>

#include "app/inference/pipeline/note_result.hpp"
#include "app/inference/review/review_options.hpp"
#include "clinical/review/review_queue.hpp"
#include "task/config/label_fields.hpp"

namespace hippocrypt::app {

/// Returns the confidence of a field's answer: that of its least certain decision, or 0 if the text
/// leaves it in doubt. `index` is its place among the fields.
double field_confidence(const task::Prediction& answer, const task::LabelField& field,
                        std::size_t index);

/// Returns whether the answer leaves the field's cell empty.
bool is_blank_answer(const task::Prediction& answer, const task::TaskConfig& task,
                     const task::LabelField& field);

/// Errors: invalid_config (the target is no fraction, or the task lacks the label).
Result<ReviewGoal> review_goal(const ReviewOptions& options, const task::TaskConfig& task);

/// Any number of threads may use it at once.
class Triage {
 public:
  /// The queue must have the scores of this task.
  Triage(task::TaskConfig task, ReviewGoal goal, double sampling_rate, ReviewQueue queue);

  /// Says what the thresholds answer, and warns of the fields in which that is nothing.
  std::vector<Notice> describe(bool by_case) const;
  /// Identifies all that decides which fields stay open.
  std::string digest() const;

  /// Takes the labels of open fields out of the results, and stores their cases and the random
  /// checks. A field that a reviewer has decided gets that answer, and stays open too if the case
  /// has had new text since. Notes that are answered apart from their cases have thresholds of
  /// their own. Errors: those of ReviewQueue.
  Status apply(std::span<NoteResult> results, const CaseNaming& naming,
               std::size_t kept_fields = 0) const;

  /// Returns ReviewCase::revision for a note that is answered alone. It ignores patients who were
  /// first decided after its first call. Errors: those of ReviewQueue.
  Result<std::int64_t> revision_of(const notes::Note& note, const CaseNaming& naming) const;
  /// Gives the stored notes of all decided cases, with their revisions. Their texts may be dropped.
  Status for_each_decided_note(const std::function<void(notes::Note, std::int64_t)>& take) const;

 private:
  std::optional<Notice> warning_of_unknown() const;
  bool is_open(std::size_t field, const task::Prediction& answer, bool by_case) const;
  ReviewCase review_case(const NoteResult& result, const CaseNaming& naming,
                         std::size_t kept_fields) const;
  void take_decisions(const ReviewCase& one, NoteResult& result) const;

  task::TaskConfig task_;
  std::vector<task::LabelField> fields_ = label_fields(task_);
  ReviewGoal goal_;
  double sampling_rate_;
  std::size_t sought_ = 0;  // the place in its field of the label whose recall is the target
  std::map<std::pair<bool, std::size_t>, Threshold> thresholds_;  // by `by_case` and field
  mutable std::mutex mutex_;                                      // guards the queue's file
  mutable ReviewQueue queue_;
  std::string marks_id_ = CaseStore::id_of_marks(queue_.model().marks);
  mutable std::optional<std::set<std::string>> decided_patients_;
};

/// Combines the notes of cases that follow each other and have these sizes, and applies any triage.
Result<std::vector<NoteResult>> answer_cases(const task::TaskConfig& task, const Triage* triage,
                                             std::span<const NoteResult> notes,
                                             std::span<const std::size_t> sizes,
                                             const CaseNaming& naming);

}  // namespace hippocrypt::app
