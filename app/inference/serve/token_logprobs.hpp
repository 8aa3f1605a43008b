#pragma once
// Writes the scores of tokens in the two forms of OpenAI's API.

#include <nlohmann/json.hpp>

#include "task/generation/text_writer.hpp"

namespace hippocrypt::app {

using TokenScores = std::span<const model::TokenScore>;

/// Leaves out the tokens from the first stop text on, as the reply's text does.
TokenScores scores_before_stop(const model::Tokenizer& tokenizer, TokenScores scores,
                               std::span<const std::string> stop_texts);

nlohmann::ordered_json chat_logprobs(const model::Tokenizer& tokenizer, TokenScores scores);

/// It is empty unless the prompt was scored. Its first token has no score.
struct EchoedPrompt {
  std::span<const std::uint32_t> tokens;
  TokenScores scores;
  std::string text;
};

nlohmann::ordered_json completion_logprobs(const model::Tokenizer& tokenizer,
                                           const EchoedPrompt& echoed, TokenScores written);

}  // namespace hippocrypt::app
