#pragma once
// Computes with the logits of one position: log-probabilities, guidance and penalties.

#include "model/inference/generation.hpp"

namespace hippocrypt::model {

/// Marks a token that is chosen only if no other may be.
inline constexpr float forbidden_logit = -1e30F;

/// Holds the logits for the next token of one sequence.
struct NextLogits {
  std::span<const float> own;
  std::span<const float> negative = {};  ///< follow the negative prompt, if there is guidance
};

/// Errors: not_finite.
Result<std::vector<float>> log_softmax(std::span<const float> logits);

/// Returns the `count` highest values, highest first, and of equal ones the lower token first.
std::vector<TokenLogprob> highest_logprobs(std::span<const float> logprobs, std::size_t count);

TokenScore score_token(std::span<const float> logprobs, std::uint32_t token, std::size_t likeliest);

/// Returns the log-probabilities, to which guidance adds (guidance_scale - 1) times their gain over
/// the negative prompt's. A token with less than a tenth of the highest probability gains nothing,
/// or the rarest tokens would win. The result is normalised again, for beams. Errors: not_finite.
Result<std::vector<float>> guided_logprobs(const Decoding& decoding, NextLogits logits);

/// Applies repetition_penalty and no_repeat_ngram_size as transformers does, and the presence and
/// frequency penalties as OpenAI's API does.
void apply_penalties(const Decoding& decoding, std::span<const std::uint32_t> prompt,
                     std::span<const std::uint32_t> answer, std::span<float> logits);

/// Forbids the tokens whose probability at the temperature is below min_p times the highest.
void apply_min_p(const Decoding& decoding, std::span<float> logits);

}  // namespace hippocrypt::model
