#include "app/result/usage_passages.hpp"

#include <fmt/format.h>

#include <nlohmann/json.hpp>

#include "task/config/task_type.hpp"
#include "task/generation/answer_text.hpp"

namespace hippocrypt::app {
namespace {

/// Shows spaces and line breaks, in a form that JSON and Python both read.
std::string string_literal(std::string_view text) {
  return nlohmann::json(text).dump(-1, ' ', false, nlohmann::json::error_handler_t::replace);
}

Passage label_answers(const task::TaskConfig& config) {
  Passage passage{"Answer"};
  passage.paragraphs = {
      config.multi_label
          ? fmt::format("Append these questions in turn, each followed by the likelier of {} and "
                        "{}. Tokenize the prompt, each question and each answer separately.",
                        string_literal(task::yes_answer), string_literal(task::no_answer))
          : "Choose the likeliest of these continuations, each followed by the end-of-text token."};
  for (std::size_t label = 0; label < config.labels.size(); ++label) {
    if (label > 0) passage.code += '\n';
    passage.code += string_literal(config.multi_label ? task::label_question(config, label)
                                                      : task::label_answer(config, label));
    if (!config.label_names.empty()) passage.code += " for the label " + config.labels[label];
  }
  return passage;
}

Passage fact_answers(const task::TaskConfig& config) {
  const bool has_lines = config.answer == task::AnswerFormat::lines;
  const std::string& kind = config.kinds.front();
  return {.heading = "Answer",
          .paragraphs = {fmt::format(
              "Decode greedily up to the end-of-text token. The model writes {}, and quotes the "
              "values from the text.",
              has_lines ? "each fact on a new line"
                        : "one JSON object with a list for each kind that it finds")},
          .code = has_lines ? kind + ": VALUE" : '{' + string_literal(kind) + R"(:["VALUE"]})"};
}

}  // namespace

std::vector<Passage> usage_passages(const task::TaskConfig& task) {
  const task::TaskType& type = type_of(task);
  std::vector<Passage> passages{
      {.heading = "How to use it",
       .paragraphs =
           {"ADAPTER is this folder, and BASE is the base model. PEFT loads the folder as it is."},
       .code = fmt::format("hippocrypt {} --model BASE --adapter ADAPTER {}",
                           type.has_answers ? type.command : "generate",
                           type.has_answers ? "notes.csv" : "--prompt 'The patient'")}};
  if (!type.has_answers) return passages;
  const std::string form{template_of(task)};
  passages.push_back(
      {.heading = "Prompt",
       .paragraphs = {fmt::format("Other software must use exactly this prompt, with its spaces "
                                  "and line breaks, and without a chat template. Replace {} with "
                                  "at most {} tokens of a note, and divide longer notes.",
                                  task::text_placeholder, task.window)},
       .code = form});
  if (!task.labels.empty()) passages.push_back(label_answers(task));
  if (!task.kinds.empty()) passages.push_back(fact_answers(task));
  return passages;
}

}  // namespace hippocrypt::app
