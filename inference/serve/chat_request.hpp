#pragma once
// Reads a request of OpenAI's Chat Completions API. No parameter is ignored if it asks for
// anything.

#include <nlohmann/json.hpp>
#include <string>
#include <vector>

#include "hippocrypt/model.hpp"
#include "task/answers/exchange.hpp"

namespace hippocrypt::app {

inline constexpr const char* chat_route = "/v1/chat/completions";
inline constexpr const char* models_route = "/v1/models";

struct ChatRequest {
  std::string model;  ///< may be empty
  task::Messages messages;
  GenerateOptions options;
  std::vector<std::string> stop;
  bool streams = false, streams_usage = false;

  std::size_t bytes() const;
};

/// `max_tokens` is the default of that parameter. No error quotes a message. Errors: malformed,
/// limit_exceeded (the messages are longer than a note may be).
Result<ChatRequest> read_chat_request(const nlohmann::json& body, std::size_t max_tokens);

}  // namespace hippocrypt::app
