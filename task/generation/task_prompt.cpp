#include "task/generation/task_prompt.hpp"

#include <fmt/format.h>

#include "base/trim.hpp"
#include "task/config/task_type.hpp"

namespace hippocrypt::task {
namespace {

/// Returns whether `text` ends in `words`, or continues them with the beginning of an answer.
bool ends_in_template(std::string_view text, std::string_view words, bool multi_label) {
  const std::size_t at = text.rfind(words);
  if (at == text.npos) return false;
  // Only the questions of several labels continue on further lines.
  return multi_label || text.find('\n', at + words.size()) == text.npos;
}

}  // namespace

TaskPrompt prompt_for_task(const TaskModel& session, std::string_view prompt) {
  const TaskConfig& task = session.task();
  if (!type_of(task).has_answers) return {std::string{prompt}};
  const std::string_view form = template_of(task);
  const std::size_t place = form.find(text_placeholder);
  const std::string_view before = without_outer_spaces(form.substr(0, place));
  const std::string_view after = without_outer_spaces(form.substr(place + text_placeholder.size()));
  std::string_view document = without_outer_spaces(prompt);
  const bool has_beginning = document.starts_with(before);
  if (document.empty() ||
      (after.empty() ? has_beginning : ends_in_template(document, after, task.multi_label))) {
    return {std::string{prompt}};
  }
  if (has_beginning) document = after_spaces(document.substr(before.size()));
  TaskPrompt result{prompt_of(task, document)};
  result.messages.push_back(Notice::info(
      "prompt_in_template",
      fmt::format(
          "the prompt was put into the template of the task, {}; --raw-prompt leaves it as it is",
          task.type)));
  const auto tokens = session.bundle().tokenizer.encode(document);
  if (task.multi_label) {
    result.messages.push_back(Notice::warning(
        "several_labels",
        "this model answers one question for each label; `hippocrypt classify` asks them"));
  } else if (tokens && tokens->size() > task.window) {
    result.messages.push_back(Notice::warning(
        "long_prompt",
        fmt::format(
            "the text has {} tokens, but the model was trained on windows of {}; `hippocrypt "
            "{}` divides long documents",
            tokens->size(), task.window, type_of(task).command)));
  }
  return result;
}

}  // namespace hippocrypt::task
