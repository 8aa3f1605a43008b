#pragma once
// The interface through which training, inference and scoring reach a task (README.md). A task has
// no state: its settings come with each call.

#include <memory>
#include "task/config/task_type.hpp"
#include "task/scoring/report.hpp"
#include "task/sequences/note_sequences.hpp"
#include "task/task_model.hpp"

namespace hippocrypt::task {

class Task {
 public:
  virtual ~Task() = default;

  virtual const TaskType& type() const = 0;

  // These are the four duties. The first two say how the task is answered, the others what is
  // asked.

  /// Returns the sequences that a note teaches. They must depend on no other note.
  virtual Result<Sequences> sequences(const notes::Note& note,
                                      const SequenceBuilder& builder) const = 0;

  /// Returns what turns documents into predictions for request.task. `model` must outlive it.
  virtual Result<std::unique_ptr<Predictor>> predictor(TaskModel& model,
                                                       const Request& request) const = 0;

  /// Compares a prediction with the document's answer, and adds that to counts of type().counts.
  virtual void count(const Request& request, const Document& document, const Prediction& prediction,
                     std::span<double> counts) const = 0;

  /// Returns the measure of summed counts. A task chooses it by the shape of its counts.
  double measure(const TaskConfig& config, std::span<const double> counts) const;

  // The functions below have defaults, which a task may refine.

  /// Returns the task that a model's record and a command line ask for. Errors: invalid_config.
  virtual Result<TaskConfig> settled(const TaskModel& model, const TaskConfig& /*flags*/) const {
    return model.task();
  }

  /// Refuses a user's notes if the task can say nothing about them. Errors: invalid_config.
  virtual Status check_input(const TaskModel&, std::span<const notes::Note>) const { return {}; }

  /// Returns whether a prediction for the note can be counted.
  virtual bool has_answer(const notes::Note&, const TaskConfig&) const { return true; }

  /// Returns the documents that can be scored. Errors: invalid_config (there are none).
  virtual Result<Documents> known_documents(std::span<const notes::Note> notes,
                                            const TaskConfig& config) const;

  /// Returns what a model that has learned `own` is asked, so that it is scored on request.task.
  /// Errors: those of known_documents; invalid_config (the flags do not fit the model).
  virtual Result<ScoredModel> question(const TaskModel& model, const TaskConfig& own,
                                       std::span<const notes::Note> notes,
                                       const Request& request) const;

  /// Adds the counts that a forecast assumes. `is_wrong` is set for every second patient.
  virtual void assume_counts(const Request& request, const Document& document, bool is_wrong,
                             std::span<double> counts) const;

  /// Returns ways to answer the same documents without a model, which a useful model must beat.
  virtual std::vector<ScoredModel> baselines(const ScoredModel&) const { return {}; }
  /// Returns a warning if the model's measure is misleading. It quotes no note.
  virtual std::optional<Notice> measure_warning(const ScoredModel&) const { return {}; }
  /// Returns the content of written answers, and nothing for other tasks.
  virtual std::optional<AnswerContent> content(const ScoredModel&) const { return {}; }
  /// Returns the scores of models or of a table. The default gives each model's measure.
  virtual Result<Report> report(const ReportInput& input) const;

  /// Returns where the prediction differs from the document's answer.
  virtual std::vector<Mistake> mistakes(const Request&, const Document&, const Prediction&) const {
    return {};
  }
};

/// Returns the text task if none is declared.
const Task& task_of(const TaskConfig& config);

/// Returns the same task as this model answers it. A head that only judges mentions extracts the
/// marked ones. Errors: invalid_config (an encoder without a head for the task).
Result<const Task*> task_for(const TaskModel& model, const TaskConfig& config);

/// Makes a task known to this process, before any thread uses tasks. It must never be destroyed.
void add_task(const Task& task);

}  // namespace hippocrypt::task
