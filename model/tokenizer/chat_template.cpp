#include "model/tokenizer/chat_template.hpp"

#include <algorithm>

#include "base/text.hpp"
#include "model/tokenizer/jinja/render.hpp"

namespace hippocrypt::model {
namespace {

/// Unicode reserves U+FDD0 and U+FDD1 for internal use. The letters show a change of case.
std::string message_placeholder(std::size_t index) {
  return "\uFDD0Text" + std::to_string(index) + "\uFDD1";
}

/// Returns the part that a placeholder stands for. A few outer spaces stay, for templates that
/// trim.
ByteRange hidden_part_of(std::string_view content) {
  constexpr std::size_t most_spaces = 32;
  ByteRange part{0, content.size()};
  while (part.begin < std::min(most_spaces, part.end) && is_space(content[part.begin]))
    ++part.begin;
  while (part.end > part.begin && content.size() - part.end < most_spaces &&
         is_space(content[part.end - 1]))
    --part.end;
  return part;
}

Json messages_with_placeholders(std::span<const ChatMessage> messages) {
  Json list = Json::array();
  for (const auto& [role, content] : messages) {
    const auto [begin, end] = hidden_part_of(content);
    list.push_back({{"role", role},
                    {"content", content.substr(0, begin) + message_placeholder(list.size()) +
                                    content.substr(end)}});
  }
  return list;
}

/// Puts the messages into the rendered `frame`. An answer reaches up to the next `end_name`.
Result<RenderedChat> fill_placeholders(std::string_view frame,
                                       std::span<const ChatMessage> messages,
                                       std::string_view end_name) {
  std::map<std::size_t, std::size_t> message_at;
  for (std::size_t i = 0; i < messages.size(); ++i) {
    const std::string placeholder = message_placeholder(i);
    const std::size_t at = frame.find(placeholder);
    if (at == frame.npos || frame.rfind(placeholder) != at)
      return Error{Errc::unsupported,
                   "it drops, repeats or changes a message of the " + messages[i].role};
    message_at[at] = i;
  }
  RenderedChat chat{std::string{frame.substr(0, message_at.begin()->first)}, {}};
  for (auto next = message_at.begin(); next != message_at.end();) {
    const auto [at, index] = *next++;
    const std::size_t limit = next == message_at.end() ? frame.size() : next->first;
    const std::string_view after =
        frame.substr(at, limit - at).substr(message_placeholder(index).size());
    const auto [begin, end] = hidden_part_of(messages[index].content);
    ByteRange place{chat.text.size(), chat.text.size() + end - begin};
    chat.text.append(messages[index].content, begin, end - begin).append(after);
    chat.contents.push_back(place);
    if (messages[index].role != "assistant") continue;
    if (const std::size_t closing = after.find(end_name); closing != after.npos)
      place.end += closing + end_name.size();
    chat.answers.push_back(place);
  }
  return chat;
}

/// A template that always opens a thinking block is switched off by closing it.
void close_open_thinking(std::string& frame) {
  for (const std::string_view opening : {"<think>", "<think>\n"}) {
    if (frame.ends_with(opening))
      frame.replace(frame.size() - opening.size(), opening.size(), empty_thinking);
  }
}

std::vector<ChatMessage> with_system_in_first_turn(std::span<const ChatMessage> messages) {
  std::vector<ChatMessage> turns{messages.begin() + 1, messages.end()};
  turns.front().content.insert(0, messages.front().content + "\n\n");
  return turns;
}

}  // namespace

Result<std::shared_ptr<const ChatTemplate>> ChatTemplate::create(std::string_view source,
                                                                 const Tokenizer& tokenizer,
                                                                 TokenRoles roles) {
  HIPPOCRYPT_TRY(jinja::Node parsed, jinja::parse(source));
  ChatTemplate made{std::move(parsed), std::move(roles)};
  HIPPOCRYPT_TRY_VOID(made.try_prompts());
  HIPPOCRYPT_TRY_VOID(made.find_markers(source, tokenizer));
  HIPPOCRYPT_TRY_VOID(made.find_end_token(tokenizer));
  return std::make_shared<const ChatTemplate>(std::move(made));
}

Result<RenderedChat> ChatTemplate::render(std::span<const ChatMessage> messages,
                                          const Options& options) const {
  HIPPOCRYPT_CHECK(!messages.empty());
  const bool joins_system = !takes_system_ && messages.size() > 1 && messages[0].role == "system" &&
                            messages[1].role == "user";
  auto chat =
      joins_system ? run(with_system_in_first_turn(messages), options) : run(messages, options);
  if (!chat) {
    return Error{Errc::unsupported,
                 "the model's chat template cannot render this conversation, because " +
                     chat.error().detail +
                     "; let user and assistant take turns after at most one system message, or use "
                     "fewer turns"};
  }
  chat->source = shared_from_this();
  return chat;
}

Result<RenderedChat> ChatTemplate::run(std::span<const ChatMessage> messages,
                                       const Options& options) const {
  Json variables{{"messages", messages_with_placeholders(messages)},
                 {"add_generation_prompt", options.add_generation_prompt},
                 {"enable_thinking", options.thinking},
                 {"thinking", options.thinking},  // Granite and DeepSeek use this name.
                 {"strftime_now", options.date},
                 {"tools", nullptr},
                 {"documents", nullptr}};
  for (const auto& [role, name] : roles_) variables[role] = name;
  HIPPOCRYPT_TRY(std::string frame, jinja::render(parsed_, variables));
  if (options.add_generation_prompt && !options.thinking) close_open_thinking(frame);
  return fill_placeholders(frame, messages, end_name_);
}

Status ChatTemplate::try_prompts() {
  const std::vector<ChatMessage> instructed{{"system", ""}, {"user", ""}};
  const auto question = std::span{instructed}.last(1);
  HIPPOCRYPT_TRY_VOID(run(question, {}));
  takes_system_ = run(instructed, {}).has_value();
  const auto changes = [this](std::span<const ChatMessage> messages, const Options& options) {
    const auto usual = run(messages, {}), other = run(messages, options);
    return usual && other && usual->text != other->text;
  };
  const Options later{.date = "2025-01-01"};
  can_think_ = changes(question, {.thinking = true});
  writes_date_ = changes(question, later) || changes(instructed, later);
  return {};
}

/// Only names in brackets count, since added tokens may also be words or runs of spaces.
Status ChatTemplate::find_markers(std::string_view source, const Tokenizer& tokenizer) {
  HIPPOCRYPT_TRY(const auto written, tokenizer.encode(source));
  std::vector<bool> is_written(tokenizer.vocab_size());
  for (const TokenId id : written) is_written.at(id) = true;
  for (const TokenizerParts::Special& token : tokenizer.parts().added) {
    const std::string& name = token.content;
    const bool has_brackets = name.starts_with('<') || name.starts_with('[');
    // A template may compose a name of "<|" and a role.
    if (has_brackets && (is_written.at(token.id) || name.starts_with("<|")))
      markers_.push_back(token.id);
  }
  std::ranges::sort(markers_);
  return {};
}

/// Some templates end only those answers that another message follows.
Status ChatTemplate::find_end_token(const Tokenizer& tokenizer) {
  const std::vector<ChatMessage> turns{{"user", ""}, {"assistant", ""}, {"user", ""}};
  for (const bool continues : {false, true}) {
    const auto chat = run(std::span{turns}.first(continues ? 3 : 2), {continues});
    if (!chat) continue;
    const std::size_t begin = chat->contents[1].end;
    const std::size_t end = continues ? chat->contents[2].begin : chat->text.size();
    HIPPOCRYPT_TRY(const auto tokens, tokenizer.encode(chat->text.substr(begin, end - begin),
                                                       {.parse_special = true}));
    for (const TokenId id : tokens) {
      if (!tokenizer.is_special(id) && !std::ranges::binary_search(markers_, id)) continue;
      end_token_ = id;
      HIPPOCRYPT_TRY(end_name_, tokenizer.decode({&id, 1}, {.keep_special = true}));
      return {};
    }
  }
  return {};
}

}  // namespace hippocrypt::model
