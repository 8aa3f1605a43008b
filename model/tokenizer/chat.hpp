#pragma once
// Conversations as the text that instruction-tuned models were trained on: a model's own
// template, or the built-in format that renders as it does. Released adapters and Ollama's
// templates need the formats.

#include <memory>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "hippocrypt/result.hpp"
#include "model/tokenizer/tokenizer.hpp"

namespace hippocrypt::model {

/// Each has a row in the table of chat.cpp, in this order.
enum class ChatFormat {
  chatml,        ///< <|im_start|>role … <|im_end|>: SmolLM2, Qwen2.5
  llama3,        ///< <|start_header_id|>role<|end_header_id|> … <|eot_id|>
  llama3_dated,  ///< the same with the two dates of Llama 3.1 and 3.2 in the system message
  llama2,        ///< [INST] <<SYS>> … <</SYS>> … [/INST] … </s><s>
  zephyr,        ///< <|user|> … </s>: TinyLlama, Zephyr
  mistral,       ///< [INST] … [/INST]… </s>: 7B v0.1
  mistral_v1,    ///< the same with other spaces: 7B v0.2, Mixtral
  mistral_v3,    ///< and others again: 7B v0.3
  phi3,          ///< <|user|> … <|end|>
  phi4,          ///< <|im_start|>role<|im_sep|> … <|im_end|>
  gemma,         ///< <start_of_turn>user … <end_of_turn>; the assistant is called model
  mistral_v02,   ///< mistral without the space after </s>: the first template of 7B v0.2
  mistral_nemo,  ///< [INST]…[/INST]…</s> without spaces
  phi4_mini,     ///< phi3 without line breaks
  qwq,           ///< chatml that leaves out the thinking of earlier answers
  qwen3,         ///< qwq whose last answer always has a thinking block, even an empty one
};

/// "chatml", "llama3", …
const char* to_string(ChatFormat format);

inline constexpr std::size_t chat_format_count = static_cast<std::size_t>(ChatFormat::qwen3) + 1;
inline constexpr std::string_view empty_thinking = "<think>\n\n</think>\n\n";

/// Templates write this date unless a task records another. Llama 3.1 has it as its default.
inline constexpr const char* default_template_date = "2024-07-26";

class ChatTemplate;

struct ChatStyle {
  /// What follows the start of the assistant's message in a prompt, in the formats that think.
  struct ThinkingPrompts {
    std::string by_default, on, off;
  };

  ChatFormat format = ChatFormat::chatml;
  /// The system message of conversations that begin without one; empty: none.
  std::string default_system{};
  /// Whether the system message goes into the user's last message instead of the first.
  bool system_in_last_turn = false;
  ThinkingPrompts thinking{"", "", std::string{empty_thinking}};
  /// Why no conversation is rendered, if neither the format nor `own` can.
  std::string refusal{};

  std::shared_ptr<const ChatTemplate> own{};  ///< It is null if the template cannot be rendered.
  bool uses_own = false;                      ///< `own` takes the place of the format.
  std::string date = default_template_date;   ///< for `own`
};

/// Returns the style that renders sample conversations as a Jinja template does. A template that
/// only has a format's marker tokens gives a style with a refusal, and any other nothing. Ollama's
/// templates, in the language of Go, are recognised by their markers alone.
std::optional<ChatStyle> detect_chat_style(std::string_view chat_template);

/// Returns whether the format's answers may begin with <think> … </think>.
constexpr bool has_thinking(ChatFormat format) {
  return format == ChatFormat::qwq || format == ChatFormat::qwen3;
}

/// The format as the Jinja template that other software runs, for models whose own template is in
/// another language. Gives the text that render_chat gives, with the BOS that tokenizers leave to
/// templates; detect_chat_style recognises it.
std::string jinja_template(ChatFormat format);

/// Returns a template in Jinja, if it is one of Ollama's whose format is known, and else unchanged.
std::string in_jinja(const std::string& chat_template);

/// Returns whether the template is in the language of Go, as Ollama's are.
bool is_go_template(std::string_view chat_template);

struct ChatMessage {
  std::string role;  ///< "system", "user" or "assistant"
  std::string content;
};

struct RenderedChat {
  std::string text;  ///< A format leaves out the BOS that the tokenizer may add.
  /// Where the messages' contents lie. No special token may be found there: a note must not be able
  /// to end its own message.
  std::vector<ByteRange> contents;
  /// What the model writes in each of the assistant's messages, with the token that ends it.
  std::vector<ByteRange> answers = {};
  bool needs_eos = false;  ///< whether "</s>" must be a token of the model
  /// Is set if this template has written the text, to which the tokenizer then adds nothing.
  std::shared_ptr<const ChatTemplate> source = {};
};

/// `add_generation_prompt`: with the start of the assistant's next message. Errors: malformed (no
/// messages; in the formats with [INST] and in Gemma's, users and assistants that do not take
/// turns, a user first), unsupported (another role; in the same formats, a system message later
/// on; a style with a refusal; thinking in a format that has none). Without `thinking`, the
/// format's default applies. With `uses_own`, see ChatTemplate::render.
Result<RenderedChat> render_chat(const ChatStyle& style, std::span<const ChatMessage> messages,
                                 bool add_generation_prompt, std::optional<bool> thinking = {});

/// The ids of a conversation, BOS included where the tokenizer adds it. Errors: as
/// Tokenizer::encode; unsupported (the format needs "</s>", which the tokenizer lacks).
Result<std::vector<TokenId>> encode_chat(const Tokenizer& tokenizer, const RenderedChat& chat);

/// The special token that ends a message: generation stops there.
std::string_view end_of_turn(ChatFormat format);
/// Returns nothing if the model has no such token.
std::optional<TokenId> end_of_turn(const ChatStyle& style, const Tokenizer& tokenizer);

/// Whether a token of that name begins or ends messages in one of the formats. It is a special
/// token, whatever a model's files call it: a message must not be able to contain one.
bool is_turn_marker(std::string_view name);

}  // namespace hippocrypt::model
