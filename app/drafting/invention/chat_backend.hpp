#pragma once
// Asks a chat model whose replies become public, on this machine or at an OpenAI-compatible
// address.

#include <memory>
#include <string>
#include <vector>

#include "hippocrypt/result.hpp"
#include "task/answers/exchange.hpp"

namespace hippocrypt::app {

struct ChatModelName {
  std::string model;
  std::string url = {};  ///< Without it, the model runs here.
};

struct ChatBatch {
  std::vector<task::Messages> chats = {};
  std::size_t max_tokens = 0;
  bool samples = false;  ///< Otherwise each reply is the likeliest.
};

class ChatBackend {
 public:
  /// Errors: invalid_config (the address, or a model that has learned from patients); those of
  /// ModelSession::open.
  static Result<std::unique_ptr<ChatBackend>> open(const ChatModelName& name);

  virtual ~ChatBackend() = default;

  /// Returns a reply for each chat, which is empty if it was cut off. Errors: unavailable,
  /// malformed, invalid_config (a reply has a model's mark); those of TextWriter::write.
  virtual Result<std::vector<std::string>> replies(const ChatBatch& batch) = 0;
};

}  // namespace hippocrypt::app
