#include "app/inference/weights/ollama_modelfile.hpp"

#include <fmt/format.h>

#include "task/config/exported_decoding.hpp"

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

Result<std::string> ollama_modelfile(const DecoderMerge& merge, const std::string& weights) {
  HIPPOCRYPT_CHECK(merge.prompt.has_value());
  const task::TaskConfig& task = merge.task;
  const task::ExportedPrompt& prompt = *merge.prompt;
  const model::Tokenizer& tokenizer = merge.text.tokenizer;
  // Ollama adds the file's BOS, also if the template has written one.
  HIPPOCRYPT_TRY(const std::string added,
                 tokenizer.decode(merge.gguf_beginning(), {.keep_special = true}));
  std::string text = fmt::format(
      "FROM {}\n"
      "TEMPLATE \"\"\"{}{{{{ .Prompt }}}}{}\"\"\"\n",
      weights, go_template_text(prompt.opening.substr(added.size())),
      go_template_text(prompt.closing));
  const auto exported = export_decoding(task.decoding, task::OtherSoftware::llama_cpp);
  for (const auto& [key, value] : exported.settings)
    text += fmt::format("PARAMETER {} {}\n", key, value);
  text += fmt::format("PARAMETER num_predict {}\n", task.max_answer_tokens);
  if (task.format != task::PromptFormat::chat || prompt.end_tokens.empty()) return text;
  HIPPOCRYPT_TRY(const std::string name,
                 tokenizer.decode(std::array{prompt.end_tokens.front()}, {.keep_special = true}));
  // A name that would break the line is left out, since the GGUF file also ends at this token.
  if (name.find_first_of("\"\r\n") == name.npos) text += fmt::format("PARAMETER stop {}\n", name);
  return text;
}

}  // namespace hippocrypt::app
