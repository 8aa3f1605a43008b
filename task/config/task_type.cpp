#include "task/config/task_type.hpp"

#include <algorithm>
#include "base/text_table.hpp"
#include "hippocrypt/check.hpp"
#include "task/config/label_fields.hpp"

namespace hippocrypt::task {
namespace {

CountLayout field_layout(const TaskConfig& task, const LabelField& field) {
  // Every cell gets noise, so more cells would drown the measure.
  if (has_many_codes(task, field)) return {CountKind::codes, 0, true, {}, field.name};
  const bool has_matrix = !field.multi_label && field.size <= 12;
  return {has_matrix ? CountKind::confusion : CountKind::labels,
          field.size,
          field.multi_label,
          {},
          field.name};
}

CountLayout label_layout(const TaskConfig& task) {
  if (task.fields.empty()) return field_layout(task, {"", 0, task.labels.size(), task.multi_label});
  CountLayout layout{CountKind::fields};
  for (const LabelField& field : label_fields(task))
    layout.fields.push_back(field_layout(task, field));
  return layout;
}

/// Returns words such as "as benign or malignant", or "by site and grade".
std::string label_words(const TaskConfig& task, const char* last) {
  if (!task.fields.empty()) return "by " + word_list(task.fields, "and");
  if (task.labels.size() <= many_labels || task.case_field.empty())
    return "as " + word_list(task.labels, last);
  return "with " + std::to_string(task.labels.size()) + " labels, such as " + task.labels.front();
}

std::vector<const char*> with_decoding_keys(std::vector<const char*> keys) {
  for (const DecodingSetting& setting : decoding_settings()) keys.push_back(setting.key);
  return keys;
}

}  // namespace

const TaskType& text_type() {
  static const TaskType type{
      .name = "text",
      .purpose = [](auto&) { return std::string{"to write text like the notes"}; },
      .description = [](auto&) { return std::string{"language modelling on clinical notes"}; },
      .counts = [](auto&) { return CountLayout{CountKind::loss}; },
      .has_answers = false};
  return type;
}

const TaskType& extraction_type() {
  static const TaskType type{
      .name = "extraction",
      .purpose =
          [](auto& task) {
            const std::string terms = std::to_string(task.terms->size());
            return "to extract " + word_list(task.kinds, "and") +
                   (task.terms->empty() ? ""
                                        : ", starting from the " + terms + " terms of task.terms");
          },
      .description =
          [](auto& task) { return "information extraction of " + word_list(task.kinds, "and"); },
      .counts = [](auto&) { return CountLayout{CountKind::facts}; },
      .default_template = "{text}\nFacts:",
      .keys = {"kinds", "answer", "assertions", "tagging", "structure", "links", "terms",
               "example_inputs", "example_answers"},
      .list = {"kinds", &TaskConfig::kinds, "Kinds of facts to extract",
               R"(the kinds of facts, for example ["diagnosis", "drug"])"},
      // The bundled model misses facts in longer windows, and invents some in shorter ones.
      .lengths = {.window = 96, .copies = 2, .answer = 20},
      .recipe = {.clip = 0.5,
                 .clip_reason = "wrong answers all weigh the same, and nearly right ones less",
                 .gains_from_more_steps = true,
                 .has_answer_rules = true},
      .command = "extract",
      .no_answers = "extraction needs annotations, or completions that are facts in JSON",
      .missing_answer =
          "neither annotations nor a completion that holds facts in JSON; annotate them, or check "
          "the fields with `hippocrypt notes check`"};
  return type;
}

const TaskType& classification_type() {
  static const TaskType type{
      .name = "classification",
      .purpose = [](auto& task) { return "to label notes " + label_words(task, "or"); },
      .description =
          [](auto& task) {
            return "classification " + label_words(task, task.multi_label ? "and" : "or");
          },
      .counts = label_layout,
      .default_template = "{text}\nLabel:",
      .keys = {"labels", "label_names", "multi_label", "fields", "multi_label_fields", "case",
               "matching", "names", "selected_words", "example_inputs", "example_answers"},
      .list = {"labels", &TaskConfig::labels, "Labels to learn",
               R"(the labels, for example ["benign", "malignant"])"},
      .lengths = {.window = 224},
      // A label is one decision, which larger steps make overconfident.
      .recipe = {.step_share = 0.6},
      .command = "classify",
      .no_answers =
          "no note has exactly one of task.labels; correct the list, or name the column with notes "
          "= {path = \"...\", label = \"NAME\"}",
      .missing_answer =
          "no label of task.labels, or several; unless they are not coded, complete the list, or "
          "set task.multi_label"};
  return type;
}

const TaskType& assertion_type() {
  static const TaskType type{
      .name = "assertion",
      .purpose =
          [](auto& task) {
            return "to tell whether a mention is " + word_list(task.assertions, "or");
          },
      .description =
          [](auto& task) { return "assertion of mentions as " + word_list(task.assertions, "or"); },
      .counts = extraction_type().counts,
      .default_template = extraction_type().default_template,
      .keys = {"assertions", "tagging", "structure"},
      .list = {"assertions", &TaskConfig::assertions, "Assertions to learn",
               R"(what a mention can be, for example ["absent", "past"])"},
      .lengths = extraction_type().lengths,
      .recipe = {.clip = extraction_type().recipe.clip,
                 .clip_reason = extraction_type().recipe.clip_reason,
                 .gains_from_more_steps = true},
      .command = "extract",
      .no_answers = "assertion needs annotations, or a table of marked phrases",
      .missing_answer = extraction_type().missing_answer};
  return type;
}

const TaskType& generation_type() {
  static const TaskType type{
      .name = "generation",
      .purpose = [](auto&) { return std::string{"to write an answer for each input"}; },
      .description = [](auto&) { return std::string{"text generation from an input"}; },
      .counts = [](auto&) { return CountLayout{CountKind::rouge}; },
      .has_windows = false,
      .has_free_answers = true,
      .keys = with_decoding_keys({"instruction", "format", "chat_date", "max_answer_tokens",
                                  "example_inputs", "example_answers", "reading", "input",
                                  "input_columns", "answer_column", "answer_values"}),
      .recipe = {.has_answer_rules = true, .weighs_answers = true},
      .command = "generate",
      .no_answers =
          "no note has both an input and an answer; name their columns with --text and --answer, "
          "or with notes = {path = \"...\", text = \"NAME\", answer = \"NAME\"}",
      .missing_answer = "no input or no answer; check the fields with `hippocrypt notes check`"};
  return type;
}

bool TaskType::has_key(std::string_view key) const { return std::ranges::count(keys, key) > 0; }

std::vector<const TaskType*>& task_types() {
  static std::vector types{&text_type(), &extraction_type(), &classification_type(),
                           &assertion_type(), &generation_type()};
  return types;
}

std::vector<std::string> type_names() {
  std::vector<std::string> names;
  for (const TaskType* type : task_types()) names.push_back(type->name);
  return names;
}

const TaskType* find_type(std::string_view name) {
  const auto found = std::ranges::find(task_types(), name, &TaskType::name);
  return found == task_types().end() ? nullptr : *found;
}

const TaskType& type_of(const TaskConfig& task) {
  const TaskType* type = task.is_declared() ? find_type(task.type) : &text_type();
  HIPPOCRYPT_CHECK(type != nullptr, "a task of an unknown type");
  return *type;
}

std::string implied_type(const TaskConfig& task) {
  if (task.is_declared()) return task.type;
  if (!task.instruction.empty()) return generation_type().name;
  for (const TaskType* type : task_types()) {
    if (type->list.key != nullptr && !(task.*type->list.values).empty()) return type->name;
  }
  return {};
}

}  // namespace hippocrypt::task
