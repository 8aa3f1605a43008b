#pragma once
// The one figure that says how well a model does its task on notes whose answers are known.

#include <atomic>
#include <cstddef>
#include <span>

#include "app/common/progress_listener.hpp"
#include "app/inference/model_session.hpp"
#include "hippocrypt/result.hpp"
#include "notes/note.hpp"
#include "notes/task.hpp"

namespace hippocrypt::app {

/// Returns "strict F1" or "macro F1", or null for a task whose measure is the loss.
inline const char* task_measure_name(const notes::Task& task) {
  if (task.type == notes::TaskType::extraction) return "strict F1";
  return task.type == notes::TaskType::classification ? "macro F1" : nullptr;
}

struct TaskMeasure {
  double value = 0;                     ///< from 0 to 1; higher is better
  double low = 0, high = 0;             ///< the 95 % confidence interval over patients
  std::size_t notes = 0, patients = 0;  ///< that were scored
};

/// Scores all of `notes` that have a usable answer, whatever their split, as `eval` does. The task
/// must have a measure. Each scored note advances `progress` by one; the caller begins and ends it.
/// Errors: out_of_range (no note has a usable answer), cancelled, and those of the model.
Result<TaskMeasure> task_measure(ModelSession& session, const notes::Task& task,
                                 std::span<const notes::Note> notes, ProgressListener& progress,
                                 const std::atomic<bool>& stop);

}  // namespace hippocrypt::app
