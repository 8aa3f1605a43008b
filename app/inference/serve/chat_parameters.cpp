#include "app/inference/serve/chat_parameters.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <random>

#include "app/inference/serve/note_request.hpp"
#include "model/inference/json_schema.hpp"
#include "task/notes/reading/json_fields.hpp"
#include "task/notes/words.hpp"

namespace hippocrypt::app {
namespace {

Status read_stop_texts(const nlohmann::json& value, std::vector<std::string>& stop) {
  for (const nlohmann::json& one : value) {  // A single value is a range of itself.
    const std::string text = one.is_string() ? one.get<std::string>() : "";
    if (value.is_object() || value.size() > most_stop_texts || !one.is_string() ||
        text.size() > 1000)
      return wrong_parameter(
          "stop", fmt::format("must be up to {} strings of at most 1000 bytes", most_stop_texts));
    if (!text.empty()) stop.push_back(text);
  }
  return {};
}

Status read_decoding_parameter(const DecodingSetting& setting, const nlohmann::json& value,
                               DecodingChanges& changes) {
  if (setting.is_flag() ? !value.is_boolean() : !value.is_number())
    return wrong_parameter(setting.key, std::string{"must be "} + setting.allowed);
  const std::string key = setting.key;
  double number = value.is_boolean() ? static_cast<double>(value.get<bool>()) : value.get<double>();
  if (key == "top_k" && number == -1) number = 0;           // This is how vLLM switches it off.
  if (key == "top_p" && number == 0) number = setting.low;  // It leaves the likeliest token.
  if (key == "temperature" && number > 2) return wrong_parameter(key, "must be from 0 to 2");
  if (!setting.accepts(number))
    return wrong_parameter(key, std::string{"must be "} + setting.allowed);
  changes[key] = number;
  return {};
}

/// Returns the text of the value behind these keys. A parsed object has lost the order of its keys,
/// which is the order in which the model must write a schema's properties.
std::string text_of_member(std::string text, std::initializer_list<const char*> keys) {
  for (const char* key : keys) {
    auto found = notes::split_json(text, [key](const std::string& name) { return name == key; });
    if (!found || found->empty()) return {};
    text = std::move(found->back().value);
  }
  return text;
}

Status read_response_format(const nlohmann::json& value, const std::string& body_text,
                            std::string& schema) {
  const nlohmann::json& type = request_field(value, "type");
  if (type == "text") return {};
  if (type == "json_object" && request_field(value, "schema").is_object()) {
    schema = text_of_member(body_text, {"response_format", "schema"});
  } else if (type == "json_object") {
    schema = R"({"type": "object"})";
  } else if (type == "json_schema" &&
             request_field(request_field(value, "json_schema"), "schema").is_object()) {
    schema = text_of_member(body_text, {"response_format", "json_schema", "schema"});
  } else {
    return wrong_parameter("response_format",
                           "needs the type text, json_object, or json_schema with a schema");
  }
  if (schema.size() <= model::max_schema_bytes) return {};
  return wrong_parameter("response_format", "has a schema that is too large; simplify it");
}

/// The model never calls a tool, which it is free not to do as long as tools are only offered.
Status check_tool_parameter(const std::string& name, const nlohmann::json& value) {
  if (name == "tool_choice" || name == "function_call") {
    if (value == "auto" || value == "none") return {};
    return wrong_parameter(name, R"(must be "auto" or "none", because the model calls no tools)");
  }
  const auto is_tool = [](const nlohmann::json& one) { return one.is_object() && !one.empty(); };
  if (value.is_array() && std::all_of(value.begin(), value.end(), is_tool)) return {};
  return wrong_parameter(name, "must be a list of their descriptions");
}

/// Accepts a parameter that is not implemented only if its value asks for nothing.
Status check_unimplemented(const std::string& name, const nlohmann::json& value) {
  static const auto neutral = nlohmann::json::parse(R"({
    "n": 1, "best_of": 1, "logit_bias": {}, "modalities": ["text"], "echo": false, "suffix": "",
    "verbosity": "medium", "typical_p": 1, "min_tokens": 0, "ignore_eos": false, "think": false,
    "chat_template_kwargs": {"enable_thinking": false}})");
  if (notes::is_among(
          {"user", "metadata", "safety_identifier", "prompt_cache_key", "prompt_cache_retention",
           "prompt_cache_options", "cache_prompt", "keep_alive", "store", "service_tier",
           "parallel_tool_calls", "prediction", "reasoning_effort"},
          name))
    return {};
  if (notes::is_among({"tools", "tool_choice", "functions", "function_call"}, name))
    return check_tool_parameter(name, value);
  if (notes::is_among({"audio", "web_search_options"}, name))
    return wrong_parameter(name, "is not supported; leave it out");
  if (value.empty()) return {};
  if (!neutral.contains(name)) {  // Any other name is the client's own text, which no log may hold.
    return Error{Errc::malformed,
                 "a parameter is unknown; send only those that /openapi.json lists"};
  }
  if (neutral[name] == value) return {};
  return wrong_parameter(name, "is supported only as " + neutral[name].dump() + "; leave it out");
}

/// A chat asks with `logprobs: true` and top_logprobs, and a completion with a number.
Status read_logprobs(const std::string& name, const nlohmann::json& value,
                     std::optional<std::size_t>& likeliest) {
  if (value == false || (name == "top_logprobs" && value == 0)) return {};
  if (value == true) {
    likeliest = likeliest.value_or(0);
  } else if (value.is_number_unsigned() && value.get<std::size_t>() <= most_top_logprobs) {
    likeliest = value.get<std::size_t>();
  } else {
    return wrong_parameter(name, fmt::format("must be an integer from 0 to {}", most_top_logprobs));
  }
  return {};
}

Status read_chat_parameter(const std::string& name, const nlohmann::json& value,
                           ChatRequest& request) {
  const auto take = [&](bool is_valid, const char* rule, auto& target) -> Status {
    if (!is_valid) return wrong_parameter(name, rule);
    value.get_to(target);
    return {};
  };
  task::WritingOptions& options = request.options;
  const std::string key = name == "repeat_penalty" ? "repetition_penalty" : name;
  if (const DecodingSetting* setting = find_decoding_setting(key))
    return read_decoding_parameter(*setting, value, options.decoding);
  if (name == "model") return take(value.is_string(), "must be a string", request.model);
  if (name == "stream") return take(value.is_boolean(), "must be true or false", request.streams);
  if (name == "echo" && !request.is_chat())
    return take(value.is_boolean(), "must be true or false", request.echoes);
  if (name == "seed") return take(value.is_number_integer(), "must be an integer", options.seed);
  if (name == "max_tokens" || name == "max_completion_tokens") {
    if (value == -1) return {};  // Clients of llama.cpp send this for the default.
    return take(value.is_number_unsigned(), "must be an integer above 0", options.max_tokens);
  }
  if (name == "logprobs" || name == "top_logprobs")
    return read_logprobs(name, value, options.logprobs);
  if (name == "stop") return read_stop_texts(value, options.stop_texts);
  if (name != "stream_options") return check_unimplemented(name, value);
  const nlohmann::json& usage = request_field(value, "include_usage");
  if (!value.is_object() || !(usage.is_boolean() || usage.is_null()))
    return wrong_parameter(name, "must be an object, with include_usage as true or false");
  request.streams_usage = usage == true;
  return {};
}

}  // namespace

Error wrong_parameter(std::string_view name, std::string_view rule) {
  return {Errc::malformed, fmt::format("the parameter '{}' {}", name, rule)};
}

Status read_chat_parameters(const nlohmann::json& body, const std::string& body_text,
                            ChatRequest& request) {
  task::WritingOptions& options = request.options;
  options.seed = std::random_device{}();
  for (const auto& parameter : body.items()) {
    const std::string& name = parameter.key();
    if (name == (request.is_chat() ? "messages" : "prompt") || parameter.value().is_null())
      continue;
    HIPPOCRYPT_TRY_VOID(
        name == "response_format"
            ? read_response_format(parameter.value(), body_text, options.json_schema)
            : read_chat_parameter(name, parameter.value(), request));
  }
  if (options.max_tokens == 0 && !request.echoes)
    return wrong_parameter("max_tokens", "must be an integer above 0");
  if (request.streams && request.prompts.size() > 1)
    return wrong_parameter("stream", "takes one prompt; send the others in requests of their own");
  options.scores_prompt = request.echoes && (options.logprobs || options.max_tokens == 0);
  return {};
}

}  // namespace hippocrypt::app
