#pragma once
// One sequence as it is written: which token comes next, and when it ends.

#include "model/inference/generation.hpp"

namespace hippocrypt::model {

class SequenceWriter {
 public:
  /// `index` tells it from other sequences with the same seed. Cache and options must outlive it.
  SequenceWriter(KvCache& cache, const GenerationOptions& options, std::size_t index);

  /// Chooses the token behind these logits. Errors: those of sample; limit_exceeded (too
  /// little room for what the filter wants).
  Result<std::uint32_t> write(std::span<const float> logits);
  /// Adds a token that the caller chose.
  void append(std::uint32_t token, bool is_last);
  bool done() const { return done_; }
  /// The last token, which the cache does not have yet.
  Continuation next() const { return {cache_, std::span{sequence_.tokens}.last(1)}; }
  GeneratedSequence take() { return std::move(sequence_); }

 private:
  Result<std::uint32_t> choose(std::span<const float> logits);
  Result<TokenFilter::Choice> draw(std::span<const TokenFilter::Choice> choices,
                                   std::span<const float> logits);
  bool finished();

  KvCache* cache_;
  const GenerationOptions* options_;
  TokenFilter::State state_;
  SeededSequence random_;
  GeneratedSequence sequence_;
  bool done_ = false;
  bool is_shortened_ = false;  ///< a token was drawn that left no room to finish the text
};

}  // namespace hippocrypt::model
