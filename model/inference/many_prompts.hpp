#pragma once
// Many prompts side by side: as soon as one is answered, the next takes its place, so that every
// pass has as many columns as it can.

#include <functional>

#include "model/inference/generation.hpp"

namespace hippocrypt::model {

struct ChosenToken {
  std::uint32_t token = 0;
  bool is_last = false;  ///< the answer ends with it
};

struct ManyPromptsOptions {
  GenerationOptions generation;  ///< of each prompt; copies must be 1
  std::size_t side_by_side = 32;
  std::uint64_t cache_limit_bytes = std::uint64_t{4} << 30;  ///< of all keys and values together
  /// Without a blind server, the tokens with which all prompts begin are computed only once. A
  /// server would see from the sizes of the passes how far the prompts agree.
  bool has_server = false;
  /// Returns the most tokens of the answer to a prompt of this length. If it is empty,
  /// generation.max_tokens holds for all prompts.
  std::function<std::size_t(std::size_t prompt_tokens)> answer_tokens = {};
  /// Chooses the next token of a prompt's answer. If it is empty, `generation` says how.
  std::function<Result<ChosenToken>(std::size_t prompt, std::span<const float> logits)> choose = {};
  /// Above 0, prompts are read in chunks that fill each pass up to so many tokens. Small, full
  /// passes suit local products, and few large ones a GPU. For a blind server, they fill a tile.
  std::size_t chunk_tokens = 0;
};

/// Told of every finished answer, in any order; false ends everything. An answer that was closed
/// early to fit its limit has the reason `length`.
using AnswerSink = std::function<bool(std::size_t prompt, GeneratedSequence answer)>;

/// Fewer are side by side where the caches need it. A prompt's answer does not depend on the
/// others, save for the noise of a blind server. Errors: those of generate and `choose`;
/// cancelled (by `sink`).
Status answer_prompts(const Decoder& decoder, const ModelConfig& config,
                      std::span<const std::vector<std::uint32_t>> prompts,
                      const ManyPromptsOptions& options, const AnswerSink& sink);

}  // namespace hippocrypt::model
