#include "app/inference/weights/ollama_modelfile.hpp"

#include <fmt/format.h>

#include "app/inference/weights/trained_prompt.hpp"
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

Result<std::string> ollama_modelfile(const task::TextCodec& codec, const std::string& weights) {
  const task::TaskConfig& task = codec.task;
  HIPPOCRYPT_TRY(const auto pieces, prompt_pieces(codec, {"user"}));
  std::string text = fmt::format(
      "FROM {}\n"
      "TEMPLATE \"\"\"{}{{{{ .Prompt }}}}{}\"\"\"\n",
      weights, go_template_text(pieces.front()), go_template_text(pieces.back()));
  const auto exported = export_decoding(task.decoding, task::OtherSoftware::llama_cpp);
  for (const auto& [key, value] : exported.settings)
    text += fmt::format("PARAMETER {} {}\n", key, value);
  text += fmt::format("PARAMETER num_predict {}\n", task.max_answer_tokens);
  const auto end = end_of_answer(codec);
  if (task.format != task::PromptFormat::chat || !end) return text;
  HIPPOCRYPT_TRY(const std::string name,
                 codec.tokenizer.decode(std::array{*end}, {.keep_special = true}));
  // A name that would break the line is left out, since the GGUF file also ends at this token.
  if (name.find_first_of("\"\r\n") == name.npos) text += fmt::format("PARAMETER stop {}\n", name);
  return text;
}

}  // namespace hippocrypt::app
