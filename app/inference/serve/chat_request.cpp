#include "app/inference/serve/chat_request.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "app/inference/serve/chat_parameters.hpp"
#include "app/inference/serve/note_request.hpp"
#include "base/characters.hpp"
#include "task/notes/words.hpp"

namespace hippocrypt::app {
namespace {

Result<std::string> chat_content(const nlohmann::json& content) {
  if (content.is_string()) return content.get<std::string>();
  const auto is_text = [](const nlohmann::json& part) {
    return request_field(part, "type") == "text" && request_field(part, "text").is_string();
  };
  if (!content.is_array() || !std::all_of(content.begin(), content.end(), is_text))
    return wrong_parameter("messages", "needs a string or a list of text parts as each content");
  std::string text;
  for (const nlohmann::json& part : content)
    text.append(text.empty() ? "" : "\n").append(part["text"].get<std::string>());
  return text;
}

Result<model::ChatMessage> chat_message(const nlohmann::json& message) {
  const nlohmann::json& role = request_field(message, "role");
  if (role != "system" && role != "developer" && role != "user" && role != "assistant")
    return wrong_parameter("messages",
                           "takes only the roles system, developer, user and assistant");
  for (const auto& field : message.items()) {
    if (notes::is_among({"role", "content", "name", "id", "parsed", "reasoning_content"},
                        field.key()) ||
        field.value().empty())
      continue;
    return wrong_parameter(
        "messages", "takes only the fields role and content; leave out tool_calls and the like");
  }
  HIPPOCRYPT_TRY(std::string content, chat_content(request_field(message, "content")));
  return model::ChatMessage{role == "developer" ? "system" : role.get<std::string>(),
                            std::move(content)};
}

Result<task::Messages> chat_messages(const nlohmann::json& list) {
  if (!list.is_array() || list.empty() || list.size() > most_served_notes)
    return wrong_parameter("messages",
                           fmt::format("must be a list of 1 to {} messages", most_served_notes));
  task::Messages messages;
  std::size_t characters = 0;
  for (const nlohmann::json& one : list) {
    HIPPOCRYPT_TRY(messages.emplace_back(), chat_message(one));
    characters += count_characters(messages.back().content);
  }
  if (messages.back().role != "user")
    return wrong_parameter("messages", "must end with a message of the user");
  if (characters <= most_served_note_characters) return messages;
  return Error{Errc::limit_exceeded,
               fmt::format("the messages have more than {} characters; shorten them",
                           most_served_note_characters)};
}

/// Reads a text, a list of tokens, or a list of these.
Status read_raw_prompts(const nlohmann::json& value, ChatRequest& request) {
  const auto is_token = [](const nlohmann::json& one) {
    return one.is_number_unsigned() && one.get<std::uint64_t>() <= UINT32_MAX;
  };
  std::span<const nlohmann::json> given{&value, 1};
  if (value.is_array() && !value.empty() && !value.front().is_number())
    given = value.get_ref<const nlohmann::json::array_t&>();
  if (given.size() > most_served_notes)
    return wrong_parameter("prompt", fmt::format("may list at most {} prompts", most_served_notes));
  for (const nlohmann::json& one : given) {
    if (one.is_string()) {
      if (count_characters(one.get_ref<const std::string&>()) > most_served_note_characters) {
        return Error{Errc::limit_exceeded,
                     fmt::format("a prompt has more than {} characters; shorten it",
                                 most_served_note_characters)};
      }
      request.prompts.emplace_back(one.get<std::string>());
    } else if (one.is_array() && !one.empty() && std::all_of(one.begin(), one.end(), is_token)) {
      request.prompts.emplace_back(one.get<task::TokenIds>());
    } else {
      return wrong_parameter("prompt", "must be a string, a list of tokens, or a list of these");
    }
  }
  return {};
}

}  // namespace

std::size_t ChatRequest::bytes() const {
  std::size_t sum = 0;
  for (const model::ChatMessage& message : messages) sum += message.content.size();
  for (const auto& prompt : prompts)
    sum += std::visit([](const auto& one) { return std::span{one}.size_bytes(); }, prompt);
  return sum + options.json_schema.size();
}

Result<ChatRequest> read_chat_request(const nlohmann::json& body, const std::string& body_text,
                                      std::size_t max_tokens) {
  ChatRequest request;
  request.options.max_tokens = max_tokens;
  HIPPOCRYPT_TRY(request.messages, chat_messages(request_field(body, "messages")));
  HIPPOCRYPT_TRY_VOID(read_chat_parameters(body, body_text, request));
  return request;
}

Result<ChatRequest> read_completion_request(const nlohmann::json& body,
                                            const std::string& body_text) {
  ChatRequest request;
  request.options.max_tokens = 16;  // This is the default of OpenAI's API.
  request.options.may_skip_adapter = true;
  HIPPOCRYPT_TRY_VOID(read_raw_prompts(request_field(body, "prompt"), request));
  HIPPOCRYPT_TRY_VOID(read_chat_parameters(body, body_text, request));
  return request;
}

}  // namespace hippocrypt::app
