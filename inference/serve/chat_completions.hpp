#pragma once
// Answers requests of OpenAI's Chat Completions API in the format that the model was trained on.

#include <atomic>
#include <memory>

#include <deque>
#include "inference/pipeline/pipeline.hpp"
#include "inference/serve/chat_request.hpp"
#include "inference/serve/model_turns.hpp"
#include "net/http/exchange.hpp"

namespace hippocrypt::app {

/// Is all that a client learns of such an error, whose own text could quote a note.
inline constexpr const char* model_failure =
    "the model has failed; the service's log has the cause";

/// Returns an error as OpenAI's clients read it.
nlohmann::ordered_json chat_error(int status, const std::string& sentence);

/// Any number of threads may use it at once.
class ChatCompletions {
 public:
  /// The pipeline's task is generation. `turns` must outlive this.
  ChatCompletions(const Pipeline& pipeline, std::string version, ModelTurns& turns);

  /// Returns the model's entry in the list of models.
  nlohmann::ordered_json description() const;

  /// Errors: not_found (the request names another model), out_of_range (the model's context is too
  /// short); those of task::whole_prompt.
  Result<task::TokenIds> prompt_of(const ChatRequest& request) const;

  /// Returns the completion. A request for a stream is answered here instead, even if it fails.
  /// Errors: cancelled (the client has left); those of the model.
  Result<nlohmann::ordered_json> complete(const ChatRequest& request, const task::TokenIds& prompt,
                                          net::HttpExchange& exchange);

 private:
  struct Completion;
  using SendText = std::function<void(const std::string&)>;

  Result<Completion> write(const ChatRequest& request, const task::TokenIds& prompt,
                           net::HttpExchange& exchange, const SendText& send);
  Status stream(const ChatRequest& request, const task::TokenIds& prompt,
                net::HttpExchange& exchange);
  nlohmann::ordered_json new_reply(const char* object);

  std::shared_ptr<ModelSession> session_;
  task::TextCodec codec_;
  std::string name_, version_, mark_;
  ModelTurns& turns_;
  // A turn guards these two.
  std::deque<const ChatRequest*> not_begun_;  // wait for memory in this order
  std::uint64_t cache_bytes_ = 0;             // of the chats that have begun
  std::int64_t started_;
  std::atomic<std::uint64_t> replies_{0};
};

}  // namespace hippocrypt::app
