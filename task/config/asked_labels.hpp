#pragma once
// Tells the readers of notes what a task says about labels and cases.

#include <ranges>

#include "base/placeholders.hpp"
#include "task/config/input_template.hpp"
#include "task/config/label_fields.hpp"
#include "task/config/label_spellings.hpp"
#include "task/notes/read_options.hpp"

namespace hippocrypt::task {

inline void read_for_list(const TaskConfig& task, notes::ReadOptions& options) {
  if (options.empty_annotations.empty() && !task.terms->empty())
    options.empty_annotations = "plain";
}

inline void read_for_task(const TaskConfig& task, notes::ReadOptions& options) {
  read_for_list(task, options);
  options.asked.reads_inputs = task.writes_answers();
  options.pairs = {.has_second_rules = task.reading > 1, .input = task.input};
  if (task.writes_answers() && task.reading > 1) return;
  if (task.labels.empty() && options.label_file.empty()) return;
  options.asked = {task.labels, task.fields, task.case_field, has_multi_label(task),
                   task.case_field.empty()};
  for (const auto& [label, other] : std::views::zip(task.labels, other_spellings(task))) {
    const std::string prefix = task.fields.empty() ? "" : label.substr(0, label.find('=') + 1);
    if (!other.name.empty()) options.asked.labels.push_back(prefix + other.name);
  }
  if (!task.reads_context())
    options.asked.unknown_blanks = task.multi_label ? task.fields : task.multi_label_fields;
}

/// A composed answer is part of the task, unless a hospital names other columns for it.
inline void read_for_training(const TaskConfig& task, notes::ReadOptions& options) {
  read_for_task(task, options);
  if (options.answer.empty() && !find_placeholders(task.answer_column).empty())
    options.answer = task.answer_column;
}

}  // namespace hippocrypt::task
