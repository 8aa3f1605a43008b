#pragma once
// Writes the scores of tokens in the two forms of OpenAI's API.

#include <nlohmann/json.hpp>

#include "task/generation/text_writer.hpp"

namespace hippocrypt::app {

nlohmann::ordered_json chat_logprobs(const model::Tokenizer& tokenizer,
                                     const task::WrittenText& written);

/// `echoed` is the prompt if it was scored, and else empty. Its first token has no score.
nlohmann::ordered_json completion_logprobs(const model::Tokenizer& tokenizer,
                                           std::span<const std::uint32_t> echoed,
                                           const task::WrittenText& written);

}  // namespace hippocrypt::app
