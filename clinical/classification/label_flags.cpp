// Settles what is classified, from an adapter's record and the command line.

#include <fmt/format.h>

#include <algorithm>
#include <set>

#include "base/placeholders.hpp"
#include "base/trim.hpp"
#include "base/utf8.hpp"
#include "clinical/classification/label_task.hpp"

namespace hippocrypt::task {
namespace {

Result<std::vector<std::string>> labels_of_flag(const char* flag,
                                                const std::vector<std::string>& values) {
  std::vector<std::string> labels;
  std::set<std::string> keys;
  for (const std::string& value : values) {
    const std::string& label = labels.emplace_back(without_outer_spaces(value));
    if (is_task_value(label) && keys.insert(label_key(label)).second) continue;
    return Error{Errc::invalid_config,
                 fmt::format("{} cannot hold '{}'; list each once, in one line of 1 to {} bytes",
                             flag, shown(label), most_task_value_bytes)};
  }
  return labels;
}

Result<TaskConfig> task_of_label_flags(const TaskConfig& flags) {
  TaskConfig task{.type = classification_type().name,
                  .multi_label = flags.multi_label,
                  .prompt_template = typed_template(flags.prompt_template),
                  .window = static_cast<std::uint32_t>(classification_type().lengths.window)};
  HIPPOCRYPT_TRY(task.labels, labels_of_flag("--labels", flags.labels));
  HIPPOCRYPT_TRY(task.label_names, labels_of_flag("--label-names", flags.label_names));
  if (!is_template(template_of(task))) {
    return Error{Errc::invalid_config,
                 "--template must hold {text} exactly once, where the note goes"};
  }
  return task;
}

/// Returns why the flags alone describe no classification; nothing if they do.
std::string zero_shot_problem(const TaskConfig& task) {
  if (task.labels.size() < (task.multi_label ? 1U : 2U) || task.labels.size() > most_task_values) {
    return fmt::format("--labels needs 2 to {} labels, or one with --multi-label",
                       most_task_values);
  }
  if (task.label_names.empty() || task.label_names.size() == task.labels.size()) return {};
  return fmt::format("--label-names has {} names for {} labels; give one for each, in their order",
                     task.label_names.size(), task.labels.size());
}

/// Returns the flag that asks for something else than the adapter has learned, or null.
const char* flag_against(const TaskConfig& recorded, const TaskConfig& asked) {
  if (!asked.labels.empty() && !std::ranges::is_permutation(asked.labels, recorded.labels)) {
    return "--labels";
  }
  if (!asked.label_names.empty() && asked.label_names != recorded.label_names) {
    return "--label-names";
  }
  if (!asked.prompt_template.empty() && asked.prompt_template != template_of(recorded)) {
    return "--template";
  }
  return asked.multi_label && !recorded.multi_label ? "--multi-label" : nullptr;
}

}  // namespace

Result<TaskConfig> LabelTask::settled(const TaskModel& session, const TaskConfig& flags) const {
  const TaskConfig& recorded = session.task();
  HIPPOCRYPT_TRY(TaskConfig task, task_of_label_flags(flags));
  std::string problem;
  if (recorded.type == classification_type().name) {
    if (const char* flag = flag_against(recorded, task)) {
      problem = fmt::format("{} differs from what {} was trained for; leave it out", flag,
                            session.learner());
    }
    task = recorded;
  } else if (type_of(recorded).has_answers) {
    problem = fmt::format(
        "the adapter was trained for {}, not classification; use it with `hippocrypt {}`",
        recorded.type, type_of(recorded).command);
  } else if (task.labels.empty()) {
    problem = fmt::format(
        "{}; name a run of classification with --run, or labels with --labels A,B",
        recorded.is_declared() ? "the adapter was trained on text, not for classification"
                               : "no adapter records labels to choose from");
  } else {
    problem = zero_shot_problem(task);
  }
  if (problem.empty() && flags.window > session.config()->max_context) {
    problem = fmt::format("--window is above the model's context of {} tokens; lower it",
                          session.config()->max_context);
  }
  if (!problem.empty()) return Error{Errc::invalid_config, problem};
  if (flags.window > 0) task.window = flags.window;
  return task;
}

}  // namespace hippocrypt::task
