#pragma once
// The one figure that says how well a model does its task on notes whose answers are known.

#include "task/config/estimate.hpp"
#include "task/task.hpp"

namespace hippocrypt::task {

/// Returns a name such as "strict F1", or null for a task whose measure is the loss.
inline const char* task_measure_name(const TaskConfig& task) {
  return type_of(task).has_answers ? measure_name(count_layout(task).kind) : nullptr;
}

/// Returns `task` if it has answers. Other runs are measured by the facts in their completions.
inline TaskConfig measured_task(const TaskConfig& task) {
  return type_of(task).has_answers ? task : TaskConfig{extraction_type().name};
}

/// Here the interval is the 95 % confidence interval over patients.
struct TaskMeasure : Estimate {
  std::size_t notes = 0, patients = 0;  ///< that were scored
  double chance = 0;  ///< what guessing the same labels would score; set by task_measure
};

/// Fills in the predictions for a question. Errors: those of Task::predictor and Predictor.
Status answer(const Task& task, TaskModel& model, ScoredModel& question, ProgressListener& progress,
              const std::atomic<bool>& stop);

TaskMeasure measure_of(const Task& task, const ScoredModel& answered);

/// Scores all of `notes` that have a usable answer, whatever their split, as `eval` does. Each
/// advances `progress` by one. Errors: those of Task::question and of answer.
Result<TaskMeasure> task_measure(TaskModel& model, const TaskConfig& config,
                                 std::span<const notes::Note> notes, ProgressListener& progress,
                                 const std::atomic<bool>& stop);

}  // namespace hippocrypt::task
