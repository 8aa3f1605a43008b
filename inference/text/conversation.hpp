#pragma once
// A conversation with a model: each answer continues what was said before, and only what is new is
// computed.

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "hippocrypt/result.hpp"
#include "inference/session/model_session.hpp"
#include "model/inference/generation.hpp"
#include "model/tokenizer/chat.hpp"

namespace hippocrypt::app {

/// [{"role": "user", "content": "..."}, ...], as many programs write conversations. Errors:
/// malformed (names `source`).
Result<std::vector<ChatOptions::Message>> read_messages(std::string_view json,
                                                        const std::string& source);

class Conversation {
 public:
  struct Options {
    std::string system;  ///< message before the first; empty: the model's own, if any
    std::vector<model::ChatMessage> said = {};  ///< earlier, after it
    std::size_t max_tokens = 0;  ///< room for all that is said; cut to what the model takes
    std::uint64_t cache_limit_bytes = 0;
  };

  /// `session` must outlive the conversation. Errors: unsupported (the model has no chat template,
  /// or one of a family that we do not know), limit_exceeded (the room).
  static Result<Conversation> create(ModelSession& session, const Options& options);

  /// Says `message` and lets the model answer, up to the options' stop tokens.
  /// One copy only. Errors: those of render_chat, encode_chat and generate; limit_exceeded (the
  /// room is full).
  Result<model::GenerationReport> answer(const std::string& message,
                                         model::GenerationOptions options,
                                         const model::TokenSink& sink,
                                         std::optional<bool> thinking);

  /// Removes the last message and its answer.
  void forget_last_turn();

  /// Tokens of the last answer's prompt: all that was said before it.
  std::size_t prompt_tokens() const { return prompt_tokens_; }

 private:
  Conversation(ModelSession& session, task::TextCodec codec, model::KvCache cache,
               std::uint64_t cache_limit_bytes);

  Result<task::TokenIds> prompt_of(const std::vector<model::ChatMessage>& messages,
                                   std::optional<bool> thinking) const;

  ModelSession& session_;
  task::TextCodec codec_;
  model::KvCache cache_;
  model::Decoder decoder_;
  std::uint64_t cache_limit_bytes_;
  std::vector<model::ChatMessage> messages_;
  std::vector<std::uint32_t> cached_;  ///< the tokens that the cache holds
  std::size_t prompt_tokens_ = 0;
};

}  // namespace hippocrypt::app
