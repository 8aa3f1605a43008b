#include "model/tokenizer/chat.hpp"

#include <algorithm>
#include <array>
#include <utility>
#include <variant>

#include "base/trim.hpp"
#include "model/tokenizer/chat_template.hpp"

namespace hippocrypt::model {
namespace {

constexpr std::array<std::string_view, 12> turn_markers{
    "<|im_start|>", "<|im_sep|>",    "<|im_end|>",    "<|start_header_id|>",
    "<|eot_id|>",   "<|system|>",    "<|user|>",      "<|end_header_id|>",
    "<|end|>",      "<|assistant|>", "<end_of_turn>", "<start_of_turn>"};

/// The date that Llama 3.1's template gives where its caller gives none; always the same, so that
/// equal conversations give equal text.
constexpr std::string_view llama3_dates =
    "Cutting Knowledge Date: December 2023\nToday Date: 26 Jul 2024\n\n";

std::string_view trimmed(std::string_view text, std::string_view white_space = " \t\n\v\f\r") {
  return without_outer_spaces(text, white_space);
}

/// Text that grows, with the places of what came from outside.
class Writer {
 public:
  Writer& fixed(std::string_view text) {
    chat_.text += text;
    return *this;
  }
  Writer& content(std::string_view text) {
    chat_.contents.push_back({chat_.text.size(), chat_.text.size() + text.size()});
    chat_.text += text;
    return *this;
  }
  std::size_t size() const { return chat_.text.size(); }
  void end_answer(std::size_t begin) { chat_.answers.push_back({begin, size()}); }
  RenderedChat take() && { return std::move(chat_); }

 private:
  RenderedChat chat_;
};

/// The formats in which every message has its role before and a token after it.
struct RoleFrame {
  std::string_view before_role, after_role, after_content, generation_prompt;
  bool trims = false;
};

/// Returns what follows the last `mark`, or all of a text without one.
std::string_view after_last_mark(std::string_view text, std::string_view mark) {
  const std::size_t at = text.rfind(mark);
  return at == text.npos ? text : text.substr(at + mark.size());
}

/// Writes the first of `rest`, an answer. Only answers to the user's last message keep their
/// thinking.
void write_thinking_answer(ChatFormat format, std::span<const ChatMessage> rest, Writer& out) {
  const std::string_view text = rest.front().content;
  const std::size_t end = text.find("</think>");
  const std::string_view thought =
      end == text.npos ? "" : trimmed(after_last_mark(text.substr(0, end), "<think>"), "\n");
  std::string_view answer = after_last_mark(text, "</think>");
  while (answer.starts_with('\n')) answer.remove_prefix(1);
  const auto is_user = [](const ChatMessage& message) { return message.role == "user"; };
  if (format == ChatFormat::qwq) {
    out.content(rest.size() == 1 ? text : answer);
  } else if (rest.size() == 1 ||
             (!thought.empty() && std::none_of(rest.begin(), rest.end(), is_user))) {
    out.fixed("<think>\n").content(thought).fixed("\n</think>\n\n").content(answer);
  } else {
    out.content(end == text.npos ? text : answer);
  }
}

RenderedChat render_roles(const RoleFrame& frame, ChatFormat format,
                          std::span<const ChatMessage> messages, bool add_generation_prompt) {
  Writer out;
  for (std::size_t i = 0; i < messages.size(); ++i) {
    const ChatMessage& message = messages[i];
    const bool is_answer = message.role == "assistant";
    out.fixed(frame.before_role).fixed(message.role).fixed(frame.after_role);
    const std::size_t begin = out.size();
    if (is_answer && has_thinking(format)) {
      write_thinking_answer(format, messages.subspan(i), out);
    } else {
      // The blank line after the dates stays when there is no system message.
      const bool has_dates = format == ChatFormat::llama3_dated && i == 0;
      out.content(frame.trims && !has_dates ? trimmed(message.content) : message.content);
    }
    out.fixed(frame.after_content);
    if (is_answer) out.end_answer(begin);
  }
  if (add_generation_prompt) out.fixed(frame.generation_prompt);
  return std::move(out).take();
}

constexpr RoleFrame chatml_frame{"<|im_start|>", "\n", "<|im_end|>\n", "<|im_start|>assistant\n"};
constexpr RoleFrame llama3_frame{"<|start_header_id|>", "<|end_header_id|>\n\n", "<|eot_id|>",
                                 "<|start_header_id|>assistant<|end_header_id|>\n\n", true};

/// The formats in which a user's message and its answer are one turn.
struct TurnFrame {
  std::string_view before_user, after_user, before_assistant, after_assistant;
  std::string_view between_turns, before_system, after_system;
  bool trims_user = false, trims_assistant = false;
  std::string_view generation_prompt = {};  ///< where after_user is not already one
};

Result<RenderedChat> render_turns(const TurnFrame& frame, const ChatStyle& style,
                                  std::span<const ChatMessage> messages,
                                  bool add_generation_prompt) {
  Writer out;
  const bool has_system = messages.front().role == "system";
  const auto turns = messages.subspan(has_system ? 1 : 0);
  if (turns.empty())
    return Error{Errc::malformed, "chat: there is only a system message; add a user's message"};
  const std::size_t system_turn = style.system_in_last_turn ? (turns.size() - 1) / 2 * 2 : 0;
  for (std::size_t i = 0; i < turns.size(); ++i) {
    const ChatMessage& message = turns[i];
    if (message.role == "system") {
      return Error{Errc::unsupported,
                   "chat: this model takes a system message only as the first one"};
    }
    const bool is_user = i % 2 == 0;
    if ((message.role == "user") != is_user) {
      return Error{Errc::malformed, "chat: user and assistant must take turns, the user first"};
    }
    const bool trims = is_user ? frame.trims_user : frame.trims_assistant;
    const std::string_view content = trims ? trimmed(message.content) : message.content;
    if (!is_user) {
      const std::size_t begin = out.size() + frame.generation_prompt.size();
      out.fixed(frame.before_assistant).content(content).fixed(frame.after_assistant);
      out.end_answer(begin);
      continue;
    }
    out.fixed(i == 0 ? "" : frame.between_turns).fixed(frame.before_user);
    if (i == system_turn && has_system) {
      out.fixed(frame.before_system).content(messages.front().content).fixed(frame.after_system);
    }
    out.content(content).fixed(frame.after_user);
  }
  if (add_generation_prompt) out.fixed(frame.generation_prompt);
  return std::move(out).take();
}

struct KnownChatFormat {
  const char* name = nullptr;
  std::string_view end_of_turn;
  std::variant<RoleFrame, TurnFrame> frame;
};

/// In the order of ChatFormat.
constexpr std::array<KnownChatFormat, chat_format_count> chat_formats{{
    {"chatml", "<|im_end|>", chatml_frame},
    {"llama3", "<|eot_id|>", llama3_frame},
    {"llama3_dated", "<|eot_id|>", llama3_frame},
    {"llama2", "</s>",
     TurnFrame{"[INST] ", " [/INST]", " ", " </s>", "<s>", "<<SYS>>\n", "\n<</SYS>>\n\n", true,
               true}},
    {"zephyr", "</s>", RoleFrame{"<|", "|>\n", "</s>\n", "<|assistant|>\n"}},
    {"mistral", "</s>",
     TurnFrame{"[INST] ", " [/INST]", "", "</s> ", "", "", "\n\n", false, false}},
    {"mistral_v1", "</s>",
     TurnFrame{" [INST] ", " [/INST]", " ", "</s>", "", "", "\n\n", false, false}},
    {"mistral_v3", "</s>",
     TurnFrame{"[INST] ", "[/INST]", " ", "</s>", "", "", "\n\n", false, true}},
    {"phi3", "<|end|>", RoleFrame{"<|", "|>\n", "<|end|>\n", "<|assistant|>\n"}},
    {"phi4", "<|im_end|>",
     RoleFrame{"<|im_start|>", "<|im_sep|>", "<|im_end|>", "<|im_start|>assistant<|im_sep|>"}},
    {"gemma", "<end_of_turn>",
     TurnFrame{"<start_of_turn>user\n", "<end_of_turn>\n", "<start_of_turn>model\n",
               "<end_of_turn>\n", "", "", "\n\n", true, true, "<start_of_turn>model\n"}},
    {"mistral_v02", "</s>", TurnFrame{"[INST] ", " [/INST]", "", "</s>", "", "", "\n\n"}},
    {"mistral_nemo", "</s>", TurnFrame{"[INST]", "[/INST]", "", "</s>", "", "", "\n\n"}},
    {"phi4_mini", "<|end|>", RoleFrame{"<|", "|>", "<|end|>", "<|assistant|>"}},
    {"qwq", "<|im_end|>", chatml_frame},
    {"qwen3", "<|im_end|>", chatml_frame},
}};

const KnownChatFormat& row_of(ChatFormat format) {
  return chat_formats.at(static_cast<std::size_t>(format));
}

Result<RenderedChat> render_in_frame(const ChatStyle& style, std::span<const ChatMessage> messages,
                                     bool add_generation_prompt) {
  const auto& frame = row_of(style.format).frame;
  if (const auto* turn_frame = std::get_if<TurnFrame>(&frame)) {
    return render_turns(*turn_frame, style, messages, add_generation_prompt);
  }
  return render_roles(std::get<RoleFrame>(frame), style.format, messages, add_generation_prompt);
}

}  // namespace

const char* to_string(ChatFormat format) { return row_of(format).name; }

Result<RenderedChat> render_chat(const ChatStyle& style, std::span<const ChatMessage> messages,
                                 bool add_generation_prompt, std::optional<bool> thinking) {
  if (!style.refusal.empty()) return Error{Errc::unsupported, style.refusal};
  const bool can_think = style.uses_own ? style.own->can_think() : has_thinking(style.format);
  if (thinking.value_or(false) && !can_think) {
    return Error{Errc::unsupported,
                 "chat: this model's template has no thinking mode; do not switch thinking on"};
  }
  if (messages.empty()) return Error{Errc::malformed, "chat: the conversation has no messages"};
  for (const ChatMessage& message : messages) {
    if (message.role != "system" && message.role != "user" && message.role != "assistant") {
      return Error{Errc::unsupported, "chat: the role " + message.role +
                                          " is not supported; use system, user or assistant"};
    }
  }
  if (style.uses_own)
    return style.own->render(messages,
                             {add_generation_prompt, thinking.value_or(false), style.date});
  std::vector<ChatMessage> all{messages.begin(), messages.end()};
  const bool is_dated = style.format == ChatFormat::llama3_dated;
  if ((is_dated || !style.default_system.empty()) && all.front().role != "system") {
    all.insert(all.begin(), {"system", style.default_system});
  }
  if (is_dated) all[0].content = std::string{llama3_dates}.append(trimmed(all[0].content));
  HIPPOCRYPT_TRY(RenderedChat chat, render_in_frame(style, all, add_generation_prompt));
  chat.needs_eos = end_of_turn(style.format) == "</s>";
  if (add_generation_prompt && has_thinking(style.format)) {
    const auto& [by_default, on, off] = style.thinking;
    chat.text += !thinking ? by_default : *thinking ? on : off;
  }
  return chat;
}

Result<std::vector<TokenId>> encode_chat(const Tokenizer& tokenizer, const RenderedChat& chat) {
  if (chat.source) {
    return tokenizer.encode(chat.text, {.parse_special = true,
                                        .plain_ranges = chat.contents,
                                        .plain_added = chat.source->markers()});
  }
  const auto is_eos = [](const auto& token) { return token.content == "</s>"; };
  const auto& added = tokenizer.parts().added;
  if (chat.needs_eos && !tokenizer.special("</s>") &&
      std::none_of(added.begin(), added.end(), is_eos)) {
    return Error{Errc::unsupported,
                 "the model's chat template resembles a format that ends messages with </s>, but "
                 "the model has no such token; use prompts that hold the text the model expects"};
  }
  return tokenizer.encode(
      chat.text, {.parse_special = true, .add_special = true, .plain_ranges = chat.contents});
}

std::string_view end_of_turn(ChatFormat format) { return row_of(format).end_of_turn; }

std::optional<TokenId> end_of_turn(const ChatStyle& style, const Tokenizer& tokenizer) {
  return style.uses_own ? style.own->end_token() : tokenizer.special(end_of_turn(style.format));
}

bool is_turn_marker(std::string_view name) {
  return std::find(turn_markers.begin(), turn_markers.end(), name) != turn_markers.end();
}

}  // namespace hippocrypt::model
