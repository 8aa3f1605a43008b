// Settles what is classified, from an adapter's record and the command line.

#include <fmt/format.h>

#include <algorithm>
#include <set>

#include "app/config/task_limits.hpp"
#include "app/inference/classification/classifier.hpp"
#include "base/trim.hpp"
#include "base/utf8.hpp"
#include "notes/task_example.hpp"

namespace hippocrypt::app {
namespace {

constexpr std::uint32_t zero_shot_window = 224;

Result<std::vector<std::string>> labels_of_flag(const char* flag,
                                                const std::vector<std::string>& values) {
  std::vector<std::string> labels;
  std::set<std::string> keys;
  for (const std::string& value : values) {
    const std::string& label = labels.emplace_back(without_outer_spaces(value));
    if (is_task_value(label) && keys.insert(notes::label_key(label)).second) continue;
    return Error{Errc::invalid_config,
                 fmt::format("{} cannot hold '{}'; list each once, in one line of 1 to {} bytes",
                             flag, shown(label), most_task_value_bytes)};
  }
  return labels;
}

Result<notes::Task> task_of_label_flags(const ClassificationFlags& flags) {
  notes::Task task{.type = notes::TaskType::classification,
                   .multi_label = flags.multi_label,
                   .prompt_template = flags.prompt_template,
                   .window = zero_shot_window};
  HIPPOCRYPT_TRY(task.labels, labels_of_flag("--labels", flags.labels));
  HIPPOCRYPT_TRY(task.label_names, labels_of_flag("--label-names", flags.label_names));
  std::string& form = task.prompt_template;
  for (auto at = form.find("\\n"); at != std::string::npos; at = form.find("\\n", at)) {
    form.replace(at, 2, "\n");
  }
  const std::size_t place = notes::template_of(task).find(notes::text_placeholder);
  if (place == std::string::npos ||
      place != notes::template_of(task).rfind(notes::text_placeholder)) {
    return Error{Errc::invalid_config,
                 "--template must hold {text} exactly once, where the note goes"};
  }
  return task;
}

/// Returns why the flags alone describe no classification; nothing if they do.
std::string zero_shot_problem(const notes::Task& task) {
  if (task.labels.size() < (task.multi_label ? 1U : 2U) || task.labels.size() > most_task_values) {
    return fmt::format("--labels needs 2 to {} labels, or one with --multi-label",
                       most_task_values);
  }
  if (task.label_names.empty() || task.label_names.size() == task.labels.size()) return {};
  return fmt::format("--label-names has {} names for {} labels; give one for each, in their order",
                     task.label_names.size(), task.labels.size());
}

/// Returns the flag that asks for something else than the adapter has learned, or null.
const char* flag_against(const notes::Task& recorded, const notes::Task& asked) {
  if (!asked.labels.empty() && !std::ranges::is_permutation(asked.labels, recorded.labels)) {
    return "--labels";
  }
  if (!asked.label_names.empty() && asked.label_names != recorded.label_names) {
    return "--label-names";
  }
  if (!asked.prompt_template.empty() && asked.prompt_template != notes::template_of(recorded)) {
    return "--template";
  }
  return asked.multi_label && !recorded.multi_label ? "--multi-label" : nullptr;
}

}  // namespace

Result<notes::Task> classification_task(const ModelSession& session,
                                        const ClassificationFlags& flags) {
  const notes::Task& recorded = session.task();
  HIPPOCRYPT_TRY(notes::Task task, task_of_label_flags(flags));
  std::string problem;
  if (recorded.type == notes::TaskType::classification) {
    if (const char* flag = flag_against(recorded, task)) {
      problem = fmt::format("{} differs from what the adapter was trained for; leave it out", flag);
    }
    task = recorded;
  } else if (recorded.type == notes::TaskType::extraction) {
    problem =
        "the adapter was trained for extraction, not classification; use it with `hippocrypt "
        "extract`";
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

}  // namespace hippocrypt::app
