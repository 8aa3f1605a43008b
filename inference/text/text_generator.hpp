#pragma once
// Generates text with an open model: from a prompt, or as the next answer of a conversation.

#include <memory>
#include <string>
#include <string_view>

#include "hippocrypt/model.hpp"
#include "inference/session/model_session.hpp"
#include "inference/text/conversation.hpp"
#include "model/inference/token_filter.hpp"

namespace hippocrypt::app {

/// Returns MiB as bytes, and the largest number where that would overflow.
std::uint64_t cache_limit_bytes(std::uint64_t mib);

inline Notice closed_early_warning() {
  return Notice::warning(
      "closed_early",
      "an answer was closed early to fit the token limit, so it fits the schema but may be "
      "incomplete; allow more tokens (--max-tokens), or shorten the prompt if the context is full");
}

/// Returns whether a sequence has the finish "length".
bool was_closed_early(const Generation& generation);

class TextGenerator {
 public:
  /// `session` must outlive the generator. `gives_up` is asked after each token of a prompt's
  /// continuation.
  explicit TextGenerator(ModelSession& session, std::function<bool()> gives_up = {})
      : session_{session}, gives_up_{std::move(gives_up)} {}

  /// Errors: those of Model::generate.
  Result<Generation> continue_prompt(std::string_view prompt, const GenerateOptions& options);
  /// Does the same for a prompt that is already in the format of the task generation.
  Result<Generation> answer_prompt(std::span<const std::uint32_t> prompt,
                                   const GenerateOptions& options);
  /// `conversation` must be of the same session. Errors: those of Chat::send.
  Result<Generation> answer(Conversation& conversation, std::string_view message,
                            const GenerateOptions& options);

 private:
  Result<Generation> continue_tokens(std::span<const std::uint32_t> tokens,
                                     const GenerateOptions& options, bool is_answer);
  Result<model::GenerationOptions> engine_options(const GenerateOptions& options);

  ModelSession& session_;
  std::function<bool()> gives_up_;
  std::string schema_;  // the last one, whose filter is kept because it is slow to warm up
  std::unique_ptr<model::TokenFilter> filter_;
};

}  // namespace hippocrypt::app
