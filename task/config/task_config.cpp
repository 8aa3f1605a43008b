#include "task/config/task_config.hpp"

#include "base/text.hpp"
#include "base/trim.hpp"
#include "base/utf8.hpp"
#include "task/config/task_type.hpp"

namespace hippocrypt::task {

std::string label_key(std::string_view label) {
  label = without_outer_spaces(label);
  if (label.size() > 2 && label.ends_with(".0")) {
    const std::string_view whole = label.substr(0, label.size() - 2);
    const std::string_view digits = whole.substr(whole.starts_with('-') ? 1 : 0);
    if (std::all_of(digits.begin(), digits.end(), is_digit)) label = whole;
  }
  return lower(label);
}

bool is_task_value(std::string_view value) {
  const auto is_control = [](unsigned char c) { return c < 0x20 || c == 0x7F; };
  return !after_spaces(value).empty() && value.size() <= most_task_value_bytes &&
         valid_utf8_prefix(value) == value.size() &&
         std::none_of(value.begin(), value.end(), is_control);
}

std::string term_fault(const TaskConfig& task) {
  constexpr std::size_t most_bytes = 2500;
  for (const std::string& entry : *task.terms) {
    std::string_view term = entry;
    const std::string_view kind = cut_at(term, '=');
    if (term.empty() || term.size() > most_bytes || std::ranges::count(task.kinds, kind) == 0)
      return "'" + shown(entry) + "' must be KIND=TERM, with one of task.kinds and a short term";
  }
  return {};
}

std::string_view template_of(const TaskConfig& task) {
  // Without a chat template, only these words show where the input ends.
  if (task.prompt_template.empty() && task.format == PromptFormat::plain) return "{text}\nAnswer:";
  return task.prompt_template.empty() ? type_of(task).default_template : task.prompt_template;
}

bool is_template(std::string_view form) {
  const std::size_t place = form.find(text_placeholder);
  return place != form.npos && place == form.rfind(text_placeholder);
}

}  // namespace hippocrypt::task
