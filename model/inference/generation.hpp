#pragma once
// What the generation engine is asked, and what it answers.

#include <array>
#include <chrono>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <optional>
#include <span>
#include <vector>

#include "base/decoding.hpp"
#include "hippocrypt/result.hpp"
#include "model/inference/token_filter.hpp"
#include "model/transformer/kv_cache.hpp"

namespace hippocrypt::model {

struct GenerationOptions {
  Decoding decoding = {};
  std::uint64_t seed = 1;        ///< Each copy draws from a sequence of its own.
  std::size_t max_tokens = 256;  ///< of every copy; it may be 0 if the prompt is scored
  std::size_t copies = 1;        ///< are sampled side by side, or are the best of a beam search
  std::vector<std::uint32_t> stop = {};  ///< tokens that end a copy; they are kept
  std::size_t vocab = 0;  ///< only tokens below it are chosen; 0: the model's, padding included
  TokenFilter* filter = nullptr;         ///< what the texts must be like; null: anything
  const Tokenizer* tokenizer = nullptr;  ///< The loop guard needs it.
  /// If it is set, each token is scored, beside so many of the likeliest ones.
  std::optional<std::size_t> logprobs = {};
  bool scores_prompt = false;  ///< The prompt's tokens are scored too.
  /// As in PEFT, the base model continues a prompt that does not invoke an activated adapter.
  bool may_skip_adapter = false;
};

enum class FinishReason : std::uint8_t {
  stop,         ///< the model or the sink ended it, or the filter's text is complete
  max_tokens,   ///< there are as many as asked for
  context,      ///< the cache is full
  interrupted,  ///< the caller gave up
  length,       ///< the text fits the filter, but was closed early to fit max_tokens or the cache
  loop          ///< the loop guard ended it, and removed the repeats
};

inline const char* to_string(FinishReason reason) {
  constexpr std::array names{"stop", "max_tokens", "context", "interrupted", "length", "loop"};
  return names.at(static_cast<std::size_t>(reason));
}

struct TokenLogprob {
  std::uint32_t token = 0;
  float logprob = 0;
};

/// Holds the model's own log-probabilities at one position, without temperature or penalties.
struct TokenScore {
  TokenLogprob chosen;
  std::vector<TokenLogprob> likeliest;
  /// With a filter, it is the calibrated probability among the tokens that were allowed.
  float share_of_choices = 1;
};

struct GeneratedSequence {
  std::vector<std::uint32_t> tokens;
  FinishReason reason = FinishReason::interrupted;
  std::vector<TokenScore> scores = {};  ///< one for each token, if they were asked for
};

struct GenerationReport {
  std::vector<GeneratedSequence> sequences;    ///< one for each copy
  std::vector<TokenScore> prompt_scores = {};  ///< from the prompt's second token on
  std::size_t read_tokens = 0;                 ///< of the prompt, without those that were cached
  std::chrono::duration<double> prompt_time{};
  std::chrono::duration<double> step_time{};  ///< of all passes after the prompt's
  std::size_t steps = 0;                      ///< those passes
  std::size_t stepped_tokens = 0;             ///< this request's tokens in them
};

struct ChosenToken {
  std::uint32_t token = 0;
  bool is_last = false;  ///< the answer ends with it
};

/// Changes the logits of the tokens that a filter allows behind `text`. `next` has the bytes of
/// each, and none for a token that ends the text.
using ChoiceBias = std::function<void(std::string_view text, std::span<const std::string_view> next,
                                      std::span<float> logits)>;

/// Its functions run on the thread that computes, so they must not wait for anything.
struct GenerationRequest {
  std::vector<std::uint32_t> prompt;
  GenerationOptions options = {};
  /// Receives each token once it is sure to stay, which in a beam search is at the end. Returning
  /// false ends that copy.
  std::function<bool(std::size_t copy, std::uint32_t token)> sink = {};
  /// Takes the place of the sampler, and gets the logits after the penalties. It is for one copy
  /// without beams.
  std::function<Result<ChosenToken>(std::span<const float> logits)> choose = {};
  ChoiceBias bias = {};
  /// A conversation's own cache, which holds a beginning of the prompt without its last token.
  /// Afterwards it holds a beginning of the prompt and the first copy.
  KvCache* history = nullptr;
  /// Guidance leads away from what the model would write after this prompt.
  std::vector<std::uint32_t> negative_prompt = {};
};

}  // namespace hippocrypt::model
