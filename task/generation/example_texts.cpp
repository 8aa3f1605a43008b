#include "task/generation/example_texts.hpp"

#include <algorithm>
#include <map>
#include <nlohmann/json.hpp>

#include "base/trim.hpp"
#include "task/config/prompt_examples.hpp"
#include "task/config/task_type.hpp"
#include "task/generation/answer_text.hpp"

namespace hippocrypt::task {
namespace {

std::string example_label_text(const TaskConfig& task, const std::string& answer) {
  const std::vector<std::size_t> labels = example_labels(task, answer);
  if (!task.multi_label) return label_answer(task, labels.at(0));
  std::string text;
  for (std::size_t label = 0; label < task.labels.size(); ++label) {
    text += label_question(task, label);
    text += std::ranges::count(labels, label) > 0 ? yes_answer : no_answer;
  }
  return text;
}

/// Has the form of print_answer(), which the aggregator cannot link.
std::string example_fact_text(const TaskConfig& task, const std::string& answer) {
  std::map<std::string, std::vector<std::string>> facts;
  for (const std::string& line : example_lines(answer)) {
    const std::size_t end = line.find(example_fact_separator);
    facts[line.substr(0, end)].push_back(line.substr(end + example_fact_separator.size()));
  }
  if (task.answer == AnswerFormat::json) return nlohmann::json(facts).dump();
  std::string text = "\n";
  for (const auto& [kind, values] : facts) {
    for (const std::string& value : values)
      text.append(kind).append(example_fact_separator).append(value) += '\n';
  }
  return text;
}

}  // namespace

std::string example_answer_text(const TaskConfig& task, const std::string& answer) {
  if (type_of(task).has_free_answers) return plain_answer(task, answer);
  return task.labels.empty() ? example_fact_text(task, answer) : example_label_text(task, answer);
}

Messages example_turns(const TaskConfig& task) {
  Messages turns;
  for (std::size_t i = 0; i < task.example_inputs.size(); ++i) {
    turns.push_back({"user", prompt_of(task, without_outer_spaces(task.example_inputs[i]))});
    turns.push_back({"assistant", std::string{without_outer_spaces(task.example_answers[i])}});
  }
  return turns;
}

std::vector<std::string> example_texts(const TaskConfig& task) {
  const Messages turns = example_turns(task);
  std::vector<std::string> texts;
  for (std::size_t i = 0; i < turns.size(); i += 2)
    texts.push_back(turns[i].content + example_answer_text(task, turns[i + 1].content));
  if (!texts.empty() && !task.instruction.empty())
    texts.front().insert(0, task.instruction + "\n\n");
  return texts;
}

}  // namespace hippocrypt::task
