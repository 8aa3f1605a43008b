#pragma once
// The one figure that says how well a model does its task on notes whose answers are known.

#include "task/config/verdict_rule.hpp"
#include "task/notes/bootstrap.hpp"
#include "task/scoring/task_measure.hpp"
#include "task/task.hpp"

namespace hippocrypt::task {

/// Returns a name such as "strict F1", or null for a task whose measure is the loss. That of
/// written answers depends on their references, so only a TaskMeasure has its exact name.
inline const char* task_measure_name(const TaskConfig& task) {
  if (type_of(task).has_free_answers) return "answer quality";
  return type_of(task).has_answers ? measure_name(count_layout(task).kind) : nullptr;
}

/// Returns `task` if it has answers. Other runs are measured by the facts in their completions.
inline TaskConfig measured_task(const TaskConfig& task) {
  return type_of(task).has_answers ? task : TaskConfig{extraction_type().name};
}

TaskMeasure measure_of(const Task& task, const ScoredModel& answered);

/// Does the same with counts of the task's shape that `add_counts` adds for each document.
TaskMeasure measure_of(
    const Task& task, const ScoredModel& answered,
    const std::function<void(std::size_t document, std::span<double>)>& add_counts);

/// Gives the name of its group for the ID of each patient.
using PatientGroups = std::map<std::string, std::string>;
/// Returns the measure of each group that has a document.
std::map<std::string, GroupScore> measure_by_group(const Task& task, const ScoredModel& answered,
                                                   const PatientGroups& groups);

/// Returns the 95 % interval of the gain of `model` over `other`, which has the same patients.
notes::ScoreInterval gain_interval(const TaskMeasure& model, const TaskMeasure& other);

/// Returns the measure of the predictions when they are paired with arbitrary documents.
double measure_by_chance(const Task& task, const ScoredModel& answered);

}  // namespace hippocrypt::task
