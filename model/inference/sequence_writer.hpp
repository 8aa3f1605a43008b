#pragma once
// One sequence as it is written: which token comes next, and when it ends.

#include "base/random.hpp"
#include "model/inference/logits.hpp"

namespace hippocrypt::model {

/// A copy continues on its own, as a beam does.
class SequenceWriter {
 public:
  /// Describes a token that may come next.
  struct Extension {
    TokenFilter::Choice choice;
    float logprob;     ///< after guidance and the penalties
    bool shortens;     ///< A likelier token left no room to finish the filter's text.
    TokenScore score;  ///< is filled if the request asks for scores
  };

  /// The cache has room for `capacity` tokens, and `index` tells the sequence from others with the
  /// same seed. The request must outlive it.
  SequenceWriter(const GenerationRequest& request, std::size_t capacity, std::size_t index);

  /// Chooses and appends the token behind these logits. Errors: those of sample and of the
  /// request's `choose`; limit_exceeded (too little room for what the filter wants).
  Status write(NextLogits logits);

  /// Returns up to `count` of the likeliest tokens that are allowed. Errors: the same.
  Result<std::vector<Extension>> extensions(NextLogits logits, std::size_t count) const;
  void extend(const Extension& extension);

  bool done() const { return sequence_.reason != FinishReason::interrupted; }
  const GeneratedSequence& sequence() const { return sequence_; }

 private:
  using Choices = std::vector<TokenFilter::Choice>;

  const GenerationOptions& options() const { return request_->options; }
  std::size_t room() const { return limit_ - sequence_.tokens.size(); }
  Result<Choices> allowed_choices(std::size_t vocab) const;
  Result<Choices> biased_choices(std::span<float> logits) const;
  Status keep_fitting(Choices& choices) const;
  Result<ChosenToken> choose(const Choices& choices, std::span<float> logits);
  Result<std::uint32_t> draw(std::span<float> logits);
  Result<TokenFilter::Choice> draw(const Choices& choices, std::span<const float> logits);
  void append(ChosenToken chosen);

  const GenerationRequest* request_;
  std::size_t limit_;  ///< of the tokens, by max_tokens and the cache
  TokenFilter::State state_;
  SeededSequence random_;
  GeneratedSequence sequence_;
  bool is_shortened_ = false;  ///< a token was drawn that left no room to finish the text
};

}  // namespace hippocrypt::model
