#include "app/records/result/card_prompt.hpp"

#include <fmt/format.h>

#include <nlohmann/json.hpp>

#include "task/generation/example_texts.hpp"

namespace hippocrypt::app {
namespace {

constexpr const char* card_prompt_lines = R"(ids = tokenizer.encode({})
if not tokenizer.encode("") and "<|bos|>" in tokenizer.get_vocab():
    ids.insert(0, base.generation_config.bos_token_id)  # for models that Hippocrypt has pretrained
)";

constexpr const char* card_example_lines = R"(examples = [
{}]
end = getattr(base.config, "eos_token_id", None) or base.config.get_text_config().eos_token_id
for example in examples:
    ids += tokenizer.encode(example, add_special_tokens=False)
    ids += torch.tensor(end).flatten().tolist()[:1]
ids += tokenizer.encode({}, add_special_tokens=False)
)";

std::string instruction_paragraph(const task::TaskConfig& task) {
  return task.instruction.empty() ? "" : task.instruction + "\n\n";
}

}  // namespace

std::string string_literal(std::string_view text) {
  return nlohmann::json(text).dump(-1, ' ', false, nlohmann::json::error_handler_t::replace);
}

std::string messages_literal(const task::TaskConfig& task, const std::string& content) {
  std::vector<std::string> messages;
  const auto add = [&messages](std::string_view role, const std::string& code) {
    messages.push_back(fmt::format(R"({{"role": "{}", "content": {}}})", role, code));
  };
  if (!task.instruction.empty()) add("system", string_literal(task.instruction));
  for (const auto& turn : example_turns(task)) add(turn.role, string_literal(turn.content));
  add("user", content);
  return fmt::format("[{}]", fmt::join(messages, task.has_examples() ? ",\n     " : ", "));
}

std::string plain_prompt_lines(const task::TaskConfig& task, const std::string& text) {
  if (!task.has_examples()) {
    return fmt::format(card_prompt_lines,
                       task.instruction.empty()
                           ? text
                           : string_literal(instruction_paragraph(task)) + " + " + text);
  }
  std::string examples;
  for (const std::string& example : example_texts(task))
    examples += fmt::format("    {},\n", string_literal(example));
  return fmt::format(card_prompt_lines, string_literal("")) +
         fmt::format(card_example_lines, examples, text);
}

std::string plain_prompt_text(const task::TaskConfig& task) {
  if (!task.has_examples()) return instruction_paragraph(task).append(template_of(task));
  return fmt::format("{}{{end}}{}", fmt::join(example_texts(task), "{end}"), template_of(task));
}

std::string end_of_text_remark(const task::TaskConfig& task) {
  return task.has_examples() ? " Replace each {end} with the model's end-of-text token." : "";
}

}  // namespace hippocrypt::app
