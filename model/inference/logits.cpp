#include "model/inference/logits.hpp"

#include <algorithm>
#include <cmath>
#include <map>

#include "model/transformer/sampling.hpp"

namespace hippocrypt::model {
namespace {

/// Counts the tokens that are below `vocab`.
std::map<std::uint32_t, double> token_counts(std::span<const std::uint32_t> tokens,
                                             std::size_t vocab) {
  std::map<std::uint32_t, double> counts;
  for (const std::uint32_t token : tokens) {
    if (token < vocab) ++counts[token];
  }
  return counts;
}

void forbid_repeated_ngrams(std::span<const std::uint32_t> text, std::size_t size,
                            std::span<float> logits) {
  for (std::size_t at = 0; at + size <= text.size(); ++at) {
    const std::uint32_t next = text[at + size - 1];
    if (next < logits.size() && std::ranges::equal(text.subspan(at, size - 1), text.last(size - 1)))
      logits[next] = forbidden_logit;
  }
}

}  // namespace

Result<std::vector<float>> log_softmax(std::span<const float> logits) {
  HIPPOCRYPT_TRY_VOID(check_logits(logits));
  const float largest = std::ranges::max(logits);
  double sum = 0;
  for (const float logit : logits) sum += static_cast<double>(std::exp(logit - largest));
  const auto log_sum = static_cast<float>(std::log(sum));
  std::vector<float> logprobs(logits.size());
  for (std::size_t i = 0; i < logits.size(); ++i) logprobs[i] = logits[i] - largest - log_sum;
  return logprobs;
}

std::vector<TokenLogprob> highest_logprobs(std::span<const float> logprobs, std::size_t count) {
  std::vector<TokenLogprob> best;
  if (count == 0) return best;
  for (const std::uint32_t token : likeliest(logprobs, std::min(count, logprobs.size())))
    best.push_back({token, logprobs[token]});
  return best;
}

TokenScore score_token(std::span<const float> logprobs, std::uint32_t token,
                       std::size_t likeliest) {
  const float own = token < logprobs.size() ? logprobs[token] : forbidden_logit;
  return {{token, own}, highest_logprobs(logprobs, likeliest)};
}

Result<std::vector<float>> guided_logprobs(const Decoding& decoding, NextLogits logits) {
  HIPPOCRYPT_TRY(std::vector<float> logprobs, log_softmax(logits.own));
  if (!decoding.is_guided()) return logprobs;
  HIPPOCRYPT_TRY(const std::vector<float> negative, log_softmax(logits.negative));
  const float least_plausible = std::ranges::max(logprobs) + std::log(0.1F);
  const auto weight = static_cast<float>(decoding.guidance_scale - 1);
  for (std::size_t i = 0; i < logprobs.size(); ++i) {
    const float gain = logprobs[i] - negative[i];
    logprobs[i] += weight * (logprobs[i] < least_plausible ? std::min(gain, 0.F) : gain);
  }
  return log_softmax(logprobs);
}

void apply_penalties(const Decoding& decoding, std::span<const std::uint32_t> prompt,
                     std::span<const std::uint32_t> answer, std::span<float> logits) {
  std::vector<std::uint32_t> text{prompt.begin(), prompt.end()};
  text.insert(text.end(), answer.begin(), answer.end());
  if (decoding.repetition_penalty != 1) {
    const auto factor = static_cast<float>(decoding.repetition_penalty);
    for (const auto& [token, count] : token_counts(text, logits.size()))
      logits[token] = logits[token] < 0 ? logits[token] * factor : logits[token] / factor;
  }
  if (decoding.presence_penalty != 0 || decoding.frequency_penalty != 0) {
    for (const auto& [token, count] : token_counts(answer, logits.size()))
      logits[token] -=
          static_cast<float>(decoding.presence_penalty + decoding.frequency_penalty * count);
  }
  if (decoding.no_repeat_ngram_size > 0)
    forbid_repeated_ngrams(text, decoding.no_repeat_ngram_size, logits);
}

void apply_min_p(const Decoding& decoding, std::span<float> logits) {
  if (!decoding.samples() || decoding.min_p == 0) return;
  const double least = static_cast<double>(std::ranges::max(logits)) +
                       decoding.temperature * std::log(decoding.min_p);
  for (float& logit : logits) {
    if (static_cast<double>(logit) < least) logit = forbidden_logit;
  }
}

}  // namespace hippocrypt::model
