// The part of chat.hpp that reads templates, as far as recognising them goes.

#include <algorithm>

#include "model/tokenizer/chat.hpp"
#include "model/tokenizer/chat_probe.hpp"

namespace hippocrypt::model {
namespace {

bool contains(std::string_view text, std::string_view part) { return text.find(part) != text.npos; }

ChatFormat inst_format(std::string_view chat_template) {
  if (contains(chat_template, "<<SYS>>")) return ChatFormat::llama2;
  if (contains(chat_template, " [INST]")) return ChatFormat::mistral_v1;
  if (contains(chat_template, "[AVAILABLE_TOOLS]")) return ChatFormat::mistral_v3;
  return ChatFormat::mistral;
}

std::optional<ChatStyle> style_by_markers(std::string_view chat_template) {
  if (contains(chat_template, "<|im_start|>") && contains(chat_template, "<|im_sep|>")) {
    return ChatStyle{ChatFormat::phi4};
  }
  if (contains(chat_template, "<|im_start|>")) {
    return ChatStyle{ChatFormat::chatml};
  }
  if (contains(chat_template, "<|start_header_id|>") && contains(chat_template, "<|eot_id|>")) {
    const bool is_dated = contains(chat_template, "Cutting Knowledge Date");
    return ChatStyle{is_dated ? ChatFormat::llama3_dated : ChatFormat::llama3};
  }
  // Later Mistral models have other tokens for the system message.
  if (contains(chat_template, "[INST]") && !contains(chat_template, "[SYSTEM_PROMPT]")) {
    return ChatStyle{inst_format(chat_template)};
  }
  if (contains(chat_template, "<start_of_turn>")) return ChatStyle{ChatFormat::gemma};
  if (!contains(chat_template, "<|user|>")) return {};
  if (contains(chat_template, "<|end|>")) return ChatStyle{ChatFormat::phi3};
  const bool ends_with_eos =
      contains(chat_template, "eos_token") || contains(chat_template, "</s>");
  return ends_with_eos ? std::optional{ChatStyle{ChatFormat::zephyr}} : std::nullopt;
}

/// Ollama's template of Qwen3 differs from ChatML in what it does with thinking.
ChatStyle go_style(std::string_view chat_template, ChatStyle marked) {
  if (marked.format == ChatFormat::chatml && contains(chat_template, ".Think") &&
      contains(chat_template, "<think>")) {
    marked.format = ChatFormat::qwen3;
  }
  return marked;
}

}  // namespace

std::optional<ChatStyle> detect_chat_style(std::string_view chat_template) {
  const std::optional<ChatStyle> marked = style_by_markers(chat_template);
  std::optional<ChatStyle> found = marked && is_go_template(chat_template)
                                       ? go_style(chat_template, *marked)
                                       : probe_chat_template(chat_template);
  if (found || !marked) return found;
  ChatStyle style = *marked;
  style.refusal = "no built-in format renders as the model's chat template does";
  return style;
}

bool is_go_template(std::string_view chat_template) {
  const auto names = {".System", ".Prompt", ".Messages", ".Content", ".Response"};
  return std::any_of(names.begin(), names.end(),
                     [&](const char* name) { return contains(chat_template, name); }) &&
         !contains(chat_template, "{%");
}

std::string in_jinja(const std::string& chat_template) {
  if (chat_template.find("{%") != std::string::npos) return chat_template;
  const auto style = detect_chat_style(chat_template);
  return style ? jinja_template(style->format) : chat_template;
}

}  // namespace hippocrypt::model
