#include "inference/weights/ollama_modelfile.hpp"

#include <fmt/format.h>

#include "task/config/exported_decoding.hpp"
#include "task/generation/answer_prompt.hpp"

namespace hippocrypt::app {
namespace {

/// Returns a Go template that prints `text`. Nothing in it can end the template or begin an action.
std::string go_template_text(std::string_view text) {
  std::string literal;
  for (const char c : text) {
    const auto byte = static_cast<unsigned char>(c);
    if (c == '\n') {
      literal += "\\n";
    } else if (c == '"' || c == '\\' || byte < 0x20 || byte >= 0x7F) {
      literal += fmt::format("\\x{:02x}", byte);
    } else {
      literal += c;
    }
  }
  return "{{ \"" + literal + "\" }}";
}

}  // namespace

Result<std::string> ollama_modelfile(const task::TextCodec& codec) {
  const task::TaskConfig& task = codec.task;
  const std::string input = "\xFF";  // No instruction or template has it, since they are UTF-8.
  HIPPOCRYPT_TRY(auto prompt, task::render_prompt(codec, {{"user", input}}));
  if (task.has_examples() && task.format == task::PromptFormat::plain) {
    HIPPOCRYPT_TRY(const task::TokenIds tokens, codec.plain_examples());
    HIPPOCRYPT_TRY(const std::string examples,
                   codec.tokenizer.decode(std::span{tokens}.subspan(codec.beginning().size()),
                                          {.keep_special = true}));
    prompt.text.insert(0, examples);
  }
  const std::size_t at = prompt.text.find(input);
  std::string text = fmt::format(
      "FROM .\n"
      "TEMPLATE \"\"\"{}{{{{ .Prompt }}}}{}\"\"\"\n",
      go_template_text(prompt.text.substr(0, at)), go_template_text(prompt.text.substr(at + 1)));
  const auto exported = export_decoding(task.decoding, task::OtherSoftware::llama_cpp);
  for (const auto& [key, value] : exported.settings)
    text += fmt::format("PARAMETER {} {}\n", key, value);
  text += fmt::format("PARAMETER num_predict {}\n", task.max_answer_tokens);
  if (task.format == task::PromptFormat::chat && codec.chat)
    text += fmt::format("PARAMETER stop {}\n", end_of_turn(codec.chat->format));
  return text;
}

}  // namespace hippocrypt::app
