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

Passage peft_lines(const model::HeadDescription& head) {
  std::string options;
  for (const auto& [key, value] : head.model_options)
    options += fmt::format("    {}={},\n", key, value == "true" ? "True" : value);
  std::vector<std::string> labels = head.shape.outputs;
  for (std::string& label : labels) label = string_literal(label);
  return {
      .heading = "With PEFT",
      .paragraphs = {"Keep all of these arguments, and use the base model's tokenizer. Do not give "
                     "this folder to transformers itself, which may leave the head untrained."},
      .code = fmt::format("from peft import PeftModel\n"
                          "from transformers import AutoModelFor{0}Classification\n\n"
                          "labels = [{1}]\n"
                          "base = AutoModelFor{0}Classification.from_pretrained(\n"
                          "    BASE,\n"
                          "    id2label=dict(enumerate(labels)),\n"
                          "    ignore_mismatched_sizes=True,\n"
                          "    dtype=\"float32\",\n{2})\n"
                          "model = PeftModel.from_pretrained(base, ADAPTER)",
                          head.shape.kind == model::HeadShape::Kind::tags ? "Token" : "Sequence",
                          fmt::join(labels, ", "), options)};
}

Passage pipeline_lines(const task::TaskConfig& task, const model::HeadShape& head) {
  const std::string difference =
      head.kind == model::HeadShape::Kind::tags
          ? "A pipeline gives each word its likeliest tag. Hippocrypt averages the logits of a "
            "word's tokens, and decodes each kind separately, so that mentions may overlap; its "
            "mentions and confidences can therefore differ."
          : "A pipeline reads a document in one piece. Hippocrypt averages the logits of a long "
            "document's windows, weighted by their tokens.";
  return {.heading = "With a pipeline of transformers",
          .paragraphs = {fmt::format("This command writes a model for pipelines. The head was "
                                     "trained on windows of at most {} tokens. {}",
                                     task.window, difference)},
          .code = "hippocrypt merge --model BASE --adapter ADAPTER -o merged"};
}

}  // namespace

std::vector<Passage> usage_passages(const task::TaskConfig& task,
                                    const model::HeadDescription& head) {
  const task::TaskType& type = type_of(task);
  std::vector<Passage> passages{
      {.heading = "How to use it",
       .paragraphs =
           {"ADAPTER is this folder, and BASE is the base model. PEFT loads the folder as it is."},
       .code = fmt::format("hippocrypt {} --model BASE --adapter ADAPTER {}",
                           type.has_answers ? type.command : "generate",
                           type.has_answers ? "notes.csv" : "--prompt 'The patient'")}};
  if (!type.has_answers) return passages;
  if (head.shape.layer > 0)
    return {passages.front(), peft_lines(head), pipeline_lines(task, head.shape)};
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
