#pragma once
// Answers requests of OpenAI's APIs: a chat in the format that the model was trained on, and a
// completion without any format.

#include "app/inference/pipeline/pipeline.hpp"
#include "app/inference/serve/chat_request.hpp"
#include "base/net/http/exchange.hpp"

namespace hippocrypt::app {

/// Is all that a client learns of such an error, whose own text could quote a note.
inline constexpr const char* model_failure =
    "the model has failed; the service's log has the cause";

/// Returns an error as OpenAI's clients read it.
nlohmann::ordered_json chat_error(int status, const std::string& sentence);

/// Any number of threads may use it at once.
class ChatCompletions {
 public:
  /// The pipeline has a shared writer, and must outlive this. `given` is how the user has named the
  /// model.
  ChatCompletions(const Pipeline& pipeline, const ModelOptions& given, std::string version);

  /// Returns the model's entry in the list of models.
  nlohmann::ordered_json description() const;
  /// Errors: not_found (that is another model).
  Status check_name(const std::string& name) const;

  /// Compiles the request's schema, returns its prompts, and finds all that is the client's fault.
  /// Errors: those of check_name and prompt_of_messages; out_of_range (a limit, such as the model's
  /// context).
  Result<std::vector<task::Prompt>> prepare(ChatRequest& request) const;

  /// Returns the completion. A request for a stream is answered here instead, even if it fails.
  /// Errors: cancelled (the client has left); those of the model.
  Result<nlohmann::ordered_json> complete(const ChatRequest& request,
                                          std::span<const task::Prompt> prompts,
                                          net::HttpExchange& exchange);

 private:
  Result<std::vector<task::WrittenText>> write(std::span<const task::Prompt> prompts,
                                               task::WritingOptions options,
                                               net::HttpExchange& exchange);
  Status stream(const ChatRequest& request, const task::Prompt& prompt,
                net::HttpExchange& exchange);
  nlohmann::ordered_json new_reply(const ChatRequest& request);
  nlohmann::ordered_json ending_of(const ChatRequest& request, std::size_t index,
                                   const task::Prompt& prompt,
                                   const task::WrittenText& written) const;
  std::string echo_of(const ChatRequest& request, std::size_t index) const;

  task::TextWriter& writer_;
  std::vector<std::string> names_;  ///< The first one is listed.
  std::string version_, mark_;
  std::int64_t started_;
};

}  // namespace hippocrypt::app
