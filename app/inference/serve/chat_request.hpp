#pragma once
// Reads a request of OpenAI's APIs for chat completions and for completions. A parameter that would
// change the answer is followed or refused, and never ignored.

#include <nlohmann/json.hpp>
#include <string>
#include <variant>
#include <vector>

#include "task/generation/text_writer.hpp"

namespace hippocrypt::app {

inline constexpr const char* chat_route = "/v1/chat/completions";
inline constexpr const char* completions_route = "/v1/completions";
inline constexpr const char* models_route = "/v1/models";

inline constexpr std::size_t most_stop_texts = 16, most_top_logprobs = 20;

struct ChatRequest {
  std::string model;        ///< may be empty
  task::Messages messages;  ///< A chat has these, and a completion has prompts.
  std::vector<std::variant<std::string, task::TokenIds>> prompts;
  task::WritingOptions options;
  bool streams = false, streams_usage = false, echoes = false;

  bool is_chat() const { return prompts.empty(); }
  std::size_t bytes() const;
};

/// `max_tokens` is the default of that parameter. No error quotes the client. Errors: malformed,
/// limit_exceeded (the messages are longer than a note may be).
Result<ChatRequest> read_chat_request(const nlohmann::json& body, const std::string& body_text,
                                      std::size_t max_tokens);
Result<ChatRequest> read_completion_request(const nlohmann::json& body,
                                            const std::string& body_text);

}  // namespace hippocrypt::app
