#include "task/config/input_template.hpp"

#include <fmt/format.h>
#include <algorithm>
#include "base/iso_date.hpp"
#include "base/placeholders.hpp"
#include "base/utf8.hpp"
#include "task/config/answer_form.hpp"
#include "task/config/task_type.hpp"

namespace hippocrypt::task {

bool names_only_columns(std::string_view form) {
  return form.find(text_placeholder) == form.npos && !find_placeholders(form).empty();
}

void split_template(TaskConfig& task) {
  std::string& form = task.prompt_template;
  const std::vector<Placeholder> places = find_placeholders(form);
  if (places.empty()) return;
  std::size_t begin = places.front().begin;
  // The title of the first column stays with it, as the titles of the others do.
  if (places.size() > 1) begin = form.rfind('\n', begin) + 1;
  task.input = form.substr(begin, places.back().end - begin);
  form.replace(begin, task.input.size(), text_placeholder);
  if (form == text_placeholder) form.clear();
}

PublicTextFault reading_fault(const TaskConfig& task) {
  constexpr std::size_t most_columns = 100;
  const std::string& input = task.input;
  if (!input.empty() && columns_in_template(input).empty())
    return {"input", "must name a column in braces, as in \"{indication} {findings}\""};
  if (input.size() > most_template_bytes || valid_utf8_prefix(input) != input.size())
    return {"input", fmt::format("must be at most {} bytes of UTF-8", most_template_bytes)};
  if (task.input_columns.size() > most_columns ||
      !std::ranges::all_of(task.input_columns, is_task_value))
    return {"input_columns", fmt::format("must list at most {} names of columns", most_columns)};
  const std::string& answer = task.answer_column;
  if (!answer.empty() &&
      (answer.size() > most_template_bytes || valid_utf8_prefix(answer) != answer.size() ||
       !std::ranges::all_of(columns_named_by(answer), is_task_value)))
    return {"answer_column", "must be the name of a column, or a template of such names"};
  if (std::string fault = answer_value_fault(task); !fault.empty())
    return {"answer_values", std::move(fault)};
  if (!task.chat_date.empty() && !parse_iso_date(task.chat_date))
    return {"chat_date", "must be a date such as 2027-01-31"};
  return {};
}

std::optional<Notice> placeholder_warning(const TaskConfig& task) {
  for (const auto& [key, text] :
       {std::pair{"template", &task.prompt_template}, {"instruction", &task.instruction}}) {
    const std::vector<std::string> names = columns_in_template(*text);
    if (names.empty()) continue;
    return Notice::warning(
        "unfilled_placeholder",
        fmt::format("nothing fills {{{}}} in task.{}, so every prompt has these very letters; {}",
                    shown(fmt::format("{}", fmt::join(names, "}, {")), 200), key,
                    type_of(task).has_key("input")
                        ? "if columns are meant, check their spelling, and name all "
                          "of them in the template, in place of {text}"
                        : "only the task generation can name columns"));
  }
  return {};
}

}  // namespace hippocrypt::task
