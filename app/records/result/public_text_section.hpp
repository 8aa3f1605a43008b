#pragma once
// Lists the text that leaves with a model, so that each label appears once.

#include <string>
#include <vector>

#include "app/records/result/passage_formats.hpp"
#include "task/config/task_config.hpp"

namespace hippocrypt::app {

struct NamedLabels {
  /// Holds each label, followed by those of its names that differ from its value.
  std::vector<std::string> labels;
  std::vector<std::string> other_names;  ///< are the entries of task.names that `labels` lacks
};

NamedLabels named_labels(const task::TaskConfig& task);

/// Leaves the labels out if a table before it has them.
Passage public_text_section(const task::TaskConfig& task, const NamedLabels& named,
                            bool has_label_table);

}  // namespace hippocrypt::app
