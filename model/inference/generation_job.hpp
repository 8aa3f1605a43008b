#pragma once
// One request within the engine: its caches, the reading of its prompt, and then its search.

#include <deque>

#include "model/inference/token_search.hpp"

namespace hippocrypt::model {

/// Says how many more tokens of prompts fit into a pass.
struct PassBudget {
  std::size_t tokens = 0;
  std::size_t scored_tokens = 0;  ///< Each takes the memory of a row of logits.
  bool divides_prompts = true;
};

/// Returns the memory that the engine takes for a request's keys and values.
std::uint64_t cache_bytes_of(const ModelConfig& config, const GenerationRequest& request);

/// Errors: out_of_range (no prompt, copies or tokens, or an unknown token), limit_exceeded (the
/// context or `cache_limit_bytes`), invalid_config (more copies than beams).
Status check_request(const ModelConfig& config, const GenerationRequest& request,
                     std::uint64_t cache_limit_bytes);

class GenerationJob {
 public:
  /// The request has been checked, and must outlive the job.
  explicit GenerationJob(const GenerationRequest& request) : request_{request} {}

  /// Makes the cache, and fills it from `beginning` or else from the decoder's prefix. The decoder
  /// must outlive the job. Errors: those of Decoder::advance and Decoder::activate.
  Status begin(const Decoder& decoder, const KvCache* beginning);

  bool is_reading() const { return !unread_.empty(); }
  /// Returns its part of the next pass, which may be empty, and subtracts that from the budget.
  std::vector<Continuation> next(PassBudget& budget);
  /// Takes the rows of logits that this part has given. Errors: those of TokenSearch::take.
  Status take(ConstMatrixView logits);

  bool is_done() const { return !is_reading() && (!search_ || search_->next().empty()); }
  /// Returns what has been written so far. Call it once.
  GenerationReport finish();

 private:
  using Clock = std::chrono::steady_clock;

  std::vector<Continuation> next_of_prompt(PassBudget& budget);
  Status take_of_prompt(ConstMatrixView logits);
  std::vector<NextLogits> last_logits(ConstMatrixView logits, std::size_t sequences) const;
  void begin_search();

  const GenerationRequest& request_;
  const Decoder* decoder_ = nullptr;
  std::deque<KvCache> own_caches_;
  KvCache* cache_ = nullptr;  ///< receives the prompt
  std::span<const std::uint32_t> unread_{request_.prompt};
  std::unique_ptr<NegativeCaches> negative_;  ///< is null without guidance
  std::unique_ptr<TokenSearch> search_;
  Clock::time_point began_ = Clock::now();
  GenerationReport report_;
};

}  // namespace hippocrypt::model
