#include "task/generation/answer_prompt.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "base/characters.hpp"
#include "base/trim.hpp"
#include "model/tokenizer/chat_template.hpp"
#include "task/config/answer_lengths.hpp"
#include "task/generation/answer_text.hpp"
#include "task/generation/example_texts.hpp"

namespace hippocrypt::task {
namespace {

/// Old turns are dropped rather than leaving each message fewer tokens than this.
constexpr std::size_t least_message_tokens = 48;
/// Rendering a template has limits, which no conversation of so many messages reaches.
constexpr std::size_t most_template_messages = 100;

std::string plain_prompt(const TaskConfig& task, const Messages& messages) {
  std::string text;
  for (const auto& [role, content] : messages) {
    if (role == "assistant") {
      text += plain_answer(task, content);
    } else {
      text.append(text.empty() ? "" : "\n\n").append(content);
    }
  }
  return text;
}

void add_instruction(const std::string& instruction, Messages& messages) {
  if (instruction.empty()) return;
  if (messages.empty() || messages.front().role != "system") {
    messages.insert(messages.begin(), {"system", instruction});
  } else if (!messages.front().content.starts_with(instruction)) {
    messages.front().content.insert(0, instruction + "\n\n");
  }
}

/// Nothing of a note may stand before the examples, so its system message joins its first turn.
void add_examples(const TaskConfig& task, Messages& messages) {
  if (!messages.empty() && messages.front().role == "system") {
    std::string_view own = messages.front().content;
    if (own.starts_with(task.instruction)) own = after_spaces(own.substr(task.instruction.size()));
    if (own.empty()) {
      messages.erase(messages.begin());
    } else if (messages.size() > 1 && messages[1].role == "user") {
      messages[1].content.insert(0, std::string{own} + "\n\n");
      messages.erase(messages.begin());
    } else {
      messages.front() = {"user", std::string{own}};
    }
  }
  if (task.format == PromptFormat::plain) return;
  const Messages examples = example_turns(task);
  messages.insert(messages.begin(), examples.begin(), examples.end());
  add_instruction(task.instruction, messages);
}

/// Holds a message with the place of each of its tokens.
struct MeasuredMessage {
  model::ChatMessage message;
  std::vector<model::LocatedToken> tokens;

  model::ChatMessage shortened_to(std::size_t count) const {
    if (tokens.size() <= count) return message;
    const std::string& text = message.content;
    const std::size_t half = std::max<std::size_t>(count / 2, 1);
    const auto start_of = [&](std::size_t token) {
      return character_start(text, tokens[token].begin);
    };
    return {message.role, text.substr(0, start_of(half)) + std::string{omission_mark} +
                              text.substr(start_of(tokens.size() - half))};
  }
};

Result<MeasuredMessage> measure_message(const TextCodec& codec, model::ChatMessage message) {
  if (message.role == "user") message.content = bare_input(message.content, codec.task);
  if (message.role == "system" && message.content == codec.task.instruction)
    return MeasuredMessage{std::move(message), {}};  // The instruction is no part of the input.
  HIPPOCRYPT_TRY(auto tokens, codec.tokenizer.locate(message.content));
  return MeasuredMessage{std::move(message), std::move(tokens)};
}

/// Returns the system message, and the newest turns that have a place within `budget` tokens.
Result<std::vector<MeasuredMessage>> newest_messages(const TextCodec& codec,
                                                     std::span<const model::ChatMessage> messages,
                                                     std::size_t budget) {
  const std::size_t first = messages.front().role == "system" ? 1 : 0;
  const std::size_t most = uses_own_template(codec) ? most_template_messages : SIZE_MAX;
  std::vector<MeasuredMessage> kept;
  for (std::size_t needed = 0, at = messages.size(); at-- > first;) {
    HIPPOCRYPT_TRY(MeasuredMessage one, measure_message(codec, messages[at]));
    needed += std::clamp<std::size_t>(one.tokens.size(), 1, least_message_tokens);
    if ((needed > budget && !kept.empty()) || kept.size() == most) {
      while (kept.size() > 1 && kept.back().message.role != "user") kept.pop_back();
      break;
    }
    kept.push_back(std::move(one));
  }
  if (first > 0) {
    HIPPOCRYPT_TRY(kept.emplace_back(), measure_message(codec, messages.front()));
  }
  std::ranges::reverse(kept);
  return kept;
}

/// Returns the largest length to which the messages can be cut, so that they have `budget` tokens.
std::size_t common_limit(std::span<const MeasuredMessage> messages, std::size_t budget) {
  std::vector<std::size_t> sizes;
  for (const MeasuredMessage& one : messages) sizes.push_back(one.tokens.size());
  std::ranges::sort(sizes);
  for (std::size_t i = 0; i < sizes.size(); ++i) {
    const std::size_t share = budget / (sizes.size() - i);
    if (sizes[i] > share) return std::max<std::size_t>(share, 2);
    budget -= sizes[i];
  }
  return SIZE_MAX;
}

/// Returns the most tokens of any prompt of the task. The markers of further turns count as input.
Result<std::size_t> fixed_prompt_limit(const TextCodec& codec) {
  const TaskConfig& task = codec.task;
  if (!has_fixed_prompt_limit(task)) return SIZE_MAX;
  HIPPOCRYPT_TRY(const TokenIds frame, whole_prompt(codec, {{"user", ""}}));
  HIPPOCRYPT_TRY(const TokenIds mark, codec.encode(omission_mark));
  return task.window + std::max(frame.size() + mark.size() + 2, prompt_frame_tokens(task));
}

model::ChatStyle style_for_task(const TextCodec& codec) {
  HIPPOCRYPT_CHECK(codec.chat.has_value());
  model::ChatStyle style = *codec.chat;
  style.uses_own = uses_own_template(codec);
  if (!codec.task.chat_date.empty()) style.date = codec.task.chat_date;
  return style;
}

}  // namespace

bool uses_own_template(const TextCodec& codec) {
  if (codec.task.format != PromptFormat::chat || !codec.chat || !codec.chat->own) return false;
  return codec.chat->uses_own || codec.task.reading > 1 || !codec.task.chat_date.empty();
}

Result<model::RenderedChat> render_prompt(const TextCodec& codec, Messages messages,
                                          std::optional<bool> thinking) {
  const TaskConfig& task = codec.task;
  for (auto& [role, content] : messages) {
    if (role == "user") content = prompt_of(task, bare_input(content, task));
    if (role == "assistant") content = std::string{without_outer_spaces(content)};
  }
  if (task.has_examples()) {
    add_examples(task, messages);
  } else {
    add_instruction(task.instruction, messages);
  }
  if (task.format == PromptFormat::plain)
    return model::RenderedChat{plain_prompt(task, messages), {}};
  if (!codec.chat) {
    return Error{Errc::unsupported,
                 "the task's format is chat, but the model has no chat template; use an "
                 "instruction-tuned model, or train with task.format = \"plain\""};
  }
  return render_chat(style_for_task(codec), messages, true, thinking.value_or(false));
}

Result<TokenIds> whole_prompt(const TextCodec& codec, Messages messages,
                              std::optional<bool> thinking) {
  HIPPOCRYPT_TRY(const auto prompt, render_prompt(codec, std::move(messages), thinking));
  if (codec.task.format == PromptFormat::plain) return codec.after_examples(prompt.text);
  return encode_chat(codec.tokenizer, prompt);
}

Result<TokenIds> prompt_prefix(const TextCodec& codec) {
  const TaskConfig& task = codec.task;
  if (!task.has_examples() || !task.writes_answers() || task.format == PromptFormat::plain)
    return codec.plain_examples();
  HIPPOCRYPT_TRY(TokenIds common, whole_prompt(codec, {{"user", "a"}}));
  // A chat template may move the system message, or refuse a conversation of one of these shapes.
  for (const Messages& other :
       {Messages{{"system", "1"}, {"user", "b"}}, Messages{{"assistant", "b"}, {"user", "b"}},
        Messages{{"user", "b"}, {"assistant", "b"}, {"user", "b"}}}) {
    if (const auto tokens = whole_prompt(codec, other))
      common.erase(std::ranges::mismatch(common, *tokens).in1, common.end());
  }
  // The tokenizer may join the last two with the first characters of a note.
  common.resize(common.size() - std::min<std::size_t>(common.size(), 2));
  return common;
}

Result<TokenIds> single_text_prompt(const TextCodec& codec, const std::string& text) {
  if (codec.task.writes_answers()) return whole_prompt(codec, {{"user", text}});
  return codec.prompt(text);
}

Result<TokenIds> public_beginning(const TextCodec& codec) {
  HIPPOCRYPT_TRY(TokenIds common, single_text_prompt(codec, "a"));
  HIPPOCRYPT_TRY(const TokenIds other, single_text_prompt(codec, "1"));
  common.erase(std::ranges::mismatch(common, other).in1, common.end());
  return common;
}

Result<Prompt> fitted_prompt(const TextCodec& codec, std::span<const model::ChatMessage> messages,
                             std::size_t most_tokens, std::optional<bool> thinking) {
  HIPPOCRYPT_CHECK(!messages.empty());
  HIPPOCRYPT_TRY(const std::size_t of_task, fixed_prompt_limit(codec));
  most_tokens = std::min(most_tokens, of_task);
  for (std::size_t budget = codec.task.window;;) {
    HIPPOCRYPT_TRY(const auto kept, newest_messages(codec, messages, budget));
    const std::size_t limit = common_limit(kept, budget);
    Messages shortened;
    std::size_t used = 0;
    for (const MeasuredMessage& one : kept) {
      shortened.push_back(one.shortened_to(limit));
      used += std::min(one.tokens.size(), limit);
    }
    HIPPOCRYPT_TRY(TokenIds tokens, whole_prompt(codec, std::move(shortened), thinking));
    if (tokens.size() <= most_tokens || budget <= 2)
      return Prompt{std::move(tokens), limit != SIZE_MAX || kept.size() < messages.size(), true};
    // A dropped turn also frees the tokens around it, so the budget is at most halved at once.
    budget = std::min(budget, used);
    budget -= std::min(tokens.size() - most_tokens, budget / 2);
  }
}

Result<Prompt> prompt_before_answer(const TextCodec& codec,
                                    std::span<const model::ChatMessage> messages,
                                    std::size_t context, std::optional<bool> thinking) {
  const std::size_t reserved =
      has_fixed_prompt_limit(codec.task) ? least_answer_room : codec.task.max_answer_tokens;
  const std::size_t room = context - std::min(reserved, context / 2);
  HIPPOCRYPT_TRY(Prompt prompt, fitted_prompt(codec, messages, room, thinking));
  prompt.input = bare_input(messages.back().content, codec.task);
  if (prompt.tokens.size() <= room) return prompt;
  return Error{
      Errc::invalid_config,
      fmt::format("the instruction, the examples, the template and the answer leave no room for an "
                  "input in the model's context of {} tokens; shorten them",
                  context)};
}

Result<TokenIds> answer_tokens(const TextCodec& codec, const std::string& answer) {
  const bool is_plain = codec.task.format == PromptFormat::plain;
  TokenIds tokens;
  if (codec.chat && uses_own_template(codec)) {
    HIPPOCRYPT_TRY(tokens, encode_chat(codec.tokenizer, {.text = answer,
                                                         .contents = {{0, answer.size()}},
                                                         .source = codec.chat->own}));
  } else {
    HIPPOCRYPT_TRY(
        tokens,
        codec.encode(is_plain && !answer.empty() ? plain_answer(codec.task, answer) : answer));
  }
  if (const auto end = end_of_answer(codec)) tokens.push_back(*end);
  return tokens;
}

std::optional<model::TokenId> end_of_answer(const TextCodec& codec) {
  std::optional<model::TokenId> end;
  if (codec.task.format == PromptFormat::chat && codec.chat)
    end = end_of_turn(style_for_task(codec), codec.tokenizer);
  if (!end && codec.special.eos) end = static_cast<model::TokenId>(*codec.special.eos);
  return end;
}

}  // namespace hippocrypt::task
