#include "task/config/prompt_examples.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "base/trim.hpp"
#include "base/utf8.hpp"
#include "task/config/task_type.hpp"

namespace hippocrypt::task {
namespace {

std::string fault_of_example(const TaskConfig& task, std::string_view input,
                             std::string_view answer) {
  for (const std::string_view text : {input, answer}) {
    if (text.size() > most_template_bytes || valid_utf8_prefix(text) != text.size())
      return fmt::format("must have at most {} bytes of UTF-8 in its input and in its answer",
                         most_template_bytes);
  }
  if (without_outer_spaces(input).empty()) return "has no input; write one";
  const std::vector<std::string> lines = example_lines(answer);
  if (type_of(task).has_free_answers) return lines.empty() ? "has no answer; write one" : "";
  if (!task.labels.empty()) {
    if (std::ranges::count(example_labels(task, answer), task.labels.size()) > 0)
      return "has a label that the task does not list; spell it as the notes do";
    return task.multi_label || lines.size() == 1 ? "" : "must have exactly one label";
  }
  for (const std::string& line : lines) {
    const std::size_t end = line.find(example_fact_separator);
    if (end == std::string::npos || std::ranges::count(task.kinds, line.substr(0, end)) == 0)
      return "must give each fact as a line \"KIND: VALUE\", with a kind that the task lists";
  }
  return {};
}

}  // namespace

std::vector<std::string> example_lines(std::string_view answer) {
  std::vector<std::string> lines;
  while (!answer.empty()) {
    const std::string_view line = without_outer_spaces(cut_at(answer, '\n'));
    if (!line.empty()) lines.emplace_back(line);
  }
  return lines;
}

std::vector<std::size_t> example_labels(const TaskConfig& task, std::string_view answer) {
  std::vector<std::size_t> places;
  for (const std::string& line : example_lines(answer)) {
    const auto found = std::ranges::find(task.labels, label_key(line), label_key);
    places.push_back(static_cast<std::size_t>(found - task.labels.begin()));
  }
  return places;
}

std::string example_fault(const TaskConfig& task) {
  const std::size_t count = task.example_inputs.size();
  if (count != task.example_answers.size())
    return "the examples must have as many answers as inputs, in the same order";
  if (count > 0 && !type_of(task).has_key("example_inputs"))
    return "only generation, extraction and classification take examples; leave them out";
  if (count > most_examples)
    return fmt::format("there are {} examples, but at most {} are allowed; keep about three", count,
                       most_examples);
  for (std::size_t i = 0; i < count; ++i) {
    const std::string fault =
        fault_of_example(task, task.example_inputs[i], task.example_answers[i]);
    if (!fault.empty()) return fmt::format("example {} {}", i + 1, fault);
  }
  return {};
}

}  // namespace hippocrypt::task
