#pragma once
// The ways to continue a prompt that has been read: sampling, of which greedy decoding is a case,
// and beam search.

#include <memory>

#include "model/inference/logits.hpp"
#include "model/inference/negative_caches.hpp"

namespace hippocrypt::model {

class TokenSearch {
 public:
  virtual ~TokenSearch() = default;

  /// Chooses tokens. The first call gets only the prompt's last logits, and each later call those
  /// for each entry of next(). Errors: those of SequenceWriter::write.
  virtual Status take(std::span<const NextLogits> logits) = 0;
  /// Returns the tokens whose logits are needed, or none at the end.
  virtual std::vector<Continuation> next() const = 0;
  /// Returns one sequence for each copy, also before the end. Call it once.
  virtual std::vector<GeneratedSequence> finish() = 0;
};

/// There is a cache for each copy, which holds the prompt. They and the request must outlive it.
std::unique_ptr<TokenSearch> sampling_search(const GenerationRequest& request,
                                             std::span<KvCache* const> caches);

/// Searches as transformers does with early_stopping=False. There is a cache for each beam, and
/// `negative` is null without guidance.
std::unique_ptr<TokenSearch> beam_search(const GenerationRequest& request,
                                         std::span<KvCache* const> caches,
                                         NegativeCaches* negative);

}  // namespace hippocrypt::model
