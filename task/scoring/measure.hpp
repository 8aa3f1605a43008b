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

struct FieldMeasure {
  std::string field, name;  ///< "accuracy", or with multi_label "micro F1"
  double value = 0;
};

/// Here the interval is the 95 % confidence interval over patients.
struct TaskMeasure : Estimate {
  std::size_t notes = 0, patients = 0;  ///< that were scored
  double chance = 0;  ///< what guessing the same labels would score; set by task_measure
  /// Holds the measure on each draw of patients, which are the same for every model.
  std::vector<double> draws = {};
  std::size_t cases = 0;
  std::vector<FieldMeasure> fields = {};  ///< that are known in any of them
};

TaskMeasure measure_of(const Task& task, const ScoredModel& answered);

/// Returns the measure of the predictions when they are paired with arbitrary documents.
double measure_by_chance(const Task& task, const ScoredModel& answered);

}  // namespace hippocrypt::task
