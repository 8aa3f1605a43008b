#pragma once
// A conversation with a model: each answer continues what was said before, and only what is new is
// computed.

#include <cstdint>
#include <string>
#include <vector>

#include "task/generation/text_writer.hpp"

namespace hippocrypt::app {

/// [{"role": "user", "content": "..."}, ...], as many programs write conversations. Errors:
/// malformed (names `source`).
Result<std::vector<ChatOptions::Message>> read_messages(std::string_view json,
                                                        const std::string& source);

class Conversation {
 public:
  /// `writer` must outlive the conversation. Errors: unsupported (the model has no chat template,
  /// or one of a family that we do not know), limit_exceeded (the room).
  static Result<Conversation> create(task::TextWriter& writer, const ChatOptions& options);

  /// Says `message` and lets the model answer. Errors: those of Chat::send.
  Result<Generation> answer(std::string_view message, const GenerateOptions& options);

  /// Removes the last message and its answer.
  void forget_last_turn();

 private:
  Conversation(task::TextWriter& writer, model::KvCache cache)
      : writer_{writer}, cache_{std::move(cache)} {}

  task::TextWriter& writer_;
  model::KvCache cache_;
  task::Messages messages_;
  task::TokenIds cached_;  ///< the tokens that the cache holds
};

}  // namespace hippocrypt::app
