#include "task/heads/head_tasks.hpp"

#include <fmt/format.h>

#include <set>

#include "base/utf8.hpp"
#include "task/heads/tags.hpp"
#include "task/heads/window_batch.hpp"

namespace hippocrypt::task {

Result<TaskConfig> task_of_head(const model::ModelBundle& bundle, const model::ClassifierHead& head,
                                const OnNotice& note) {
  if (!head.multi_label && head.labels.size() > most_task_values) {
    return Error{Errc::limit_exceeded,
                 fmt::format("{} chooses among more than {} labels; use a model with fewer",
                             bundle.name, most_task_values)};
  }
  std::set<std::string> keys;
  for (const std::string& label : head.labels) {
    if (is_task_value(label) && (head.labels_tokens() || keys.insert(label_key(label)).second))
      continue;
    return Error{Errc::malformed,
                 fmt::format("{}: id2label in config.json cannot hold '{}'; list each label once, "
                             "in one line of 1 to {} bytes",
                             bundle.name, shown(label), most_task_value_bytes)};
  }
  HIPPOCRYPT_TRY(const auto window, longest_encoder_window(bundle.model.config, bundle.tokenizer));
  TaskConfig task{.window = static_cast<std::uint32_t>(window)};
  if (!head.labels_tokens()) {
    task.type = classification_type().name;
    task.labels = head.labels;
    task.multi_label = head.multi_label;
    return task;
  }
  for (const std::string& label : head.labels) keys.insert(tag_of_label(label).kind);
  if (keys.erase("") == 0) {
    note(Notice::warning("no_outside_label",
                         bundle.name + " has no label O, so every word is in a mention; name its "
                                       "labels O, B-KIND and I-KIND in id2label of config.json"));
  }
  task.type = extraction_type().name;
  task.kinds.assign(keys.begin(), keys.end());
  return task;
}

}  // namespace hippocrypt::task
