#include "inference/serve/chat_request.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <random>

#include "base/characters.hpp"
#include "inference/serve/note_request.hpp"
#include "notes/words.hpp"

namespace hippocrypt::app {
namespace {

Error wrong_parameter(std::string_view name, std::string_view rule) {
  return {Errc::malformed, fmt::format("the parameter '{}' {}", name, rule)};
}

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
    if (field.key() == "role" || field.key() == "content" || field.value().empty()) continue;
    return wrong_parameter(
        "messages",
        "takes only the fields role and content; leave out name, tool_calls and the like");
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

Status read_stop_texts(const nlohmann::json& value, std::vector<std::string>& stop) {
  for (const nlohmann::json& one : value) {  // A single value is a range of itself.
    const std::string text = one.is_string() ? one.get<std::string>() : "";
    if (value.is_object() || value.size() > 4 || text.empty() || text.size() > 1000)
      return wrong_parameter("stop", "must be up to 4 strings of 1 to 1000 bytes");
    stop.push_back(text);
  }
  return {};
}

/// Accepts a parameter that is not implemented only if its value asks for nothing.
Status check_unimplemented(const std::string& name, const nlohmann::json& value) {
  static const auto neutral = nlohmann::json::parse(R"({
    "n": 1, "frequency_penalty": 0, "presence_penalty": 0, "logprobs": false, "top_logprobs": 0,
    "logit_bias": {}, "tools": [], "tool_choice": "none", "store": false, "modalities": ["text"],
    "response_format": {"type": "text"}})");
  if (notes::is_among({"user", "metadata", "safety_identifier", "prompt_cache_key"}, name))
    return {};
  if (notes::is_among({"audio", "function_call", "functions", "parallel_tool_calls", "prediction",
                       "reasoning_effort", "service_tier", "verbosity", "web_search_options",
                       "min_p", "repetition_penalty"},
                      name))
    return wrong_parameter(name, "is not supported; leave it out");
  if (!neutral.contains(name)) {  // Any other name is the client's own text, which no log may hold.
    return Error{Errc::malformed,
                 "a parameter is unknown; send only model, messages, max_tokens, temperature, "
                 "top_p, top_k, seed, stop, stream and stream_options"};
  }
  if (neutral[name] == value) return {};
  return wrong_parameter(name, "is supported only as " + neutral[name].dump() + "; leave it out");
}

Status read_chat_parameter(const std::string& name, const nlohmann::json& value,
                           ChatRequest& request) {
  const auto take = [&](bool is_valid, const char* rule, auto& target) -> Status {
    if (!is_valid) return wrong_parameter(name, rule);
    value.get_to(target);
    return {};
  };
  GenerateOptions& options = request.options;
  if (name == "model") return take(value.is_string(), "must be a string", request.model);
  if (name == "stream") return take(value.is_boolean(), "must be true or false", request.streams);
  if (name == "seed") return take(value.is_number_integer(), "must be an integer", options.seed);
  if (name == "max_tokens" || name == "max_completion_tokens")
    return take(value.is_number_unsigned() && value != 0, "must be an integer above 0",
                options.max_tokens);
  if (name == "temperature")
    return take(value.is_number() && value >= 0 && value <= 2, "must be from 0 to 2",
                options.temperature);
  if (name == "top_p")
    return take(value.is_number() && value > 0 && value <= 1, "must be above 0 and at most 1",
                options.top_p);
  if (name == "top_k")
    return take(value.is_number_unsigned(), "must be an integer from 0", options.top_k);
  if (name == "stop") return read_stop_texts(value, request.stop);
  if (name != "stream_options") return check_unimplemented(name, value);
  const nlohmann::json& usage = request_field(value, "include_usage");
  if (!value.is_object() || value.size() != (usage.is_boolean() ? 1U : 0U))
    return wrong_parameter(name, "takes only include_usage, as true or false");
  request.streams_usage = usage == true;
  return {};
}

}  // namespace

std::size_t ChatRequest::bytes() const {
  std::size_t sum = 0;
  for (const model::ChatMessage& message : messages) sum += message.content.size();
  return sum;
}

Result<ChatRequest> read_chat_request(const nlohmann::json& body, std::size_t max_tokens) {
  ChatRequest request;
  request.options.max_tokens = max_tokens;
  request.options.seed = std::random_device{}();
  HIPPOCRYPT_TRY(request.messages, chat_messages(request_field(body, "messages")));
  for (const auto& parameter : body.items()) {
    if (parameter.key() == "messages" || parameter.value().is_null()) continue;
    HIPPOCRYPT_TRY_VOID(read_chat_parameter(parameter.key(), parameter.value(), request));
  }
  return request;
}

}  // namespace hippocrypt::app
