#pragma once
// A logistic regression on hashed words, which predicts the sentences of an input that its answer
// repeats. It is trained beside a decoder's LoRA, and its weights are that adapter's head.
// Stored adapters depend on the constants and the hash.

#include <cstdint>
#include <span>
#include <string_view>
#include <vector>

namespace hippocrypt::model {

struct LabelledSentence {
  std::vector<std::uint16_t> features;
  bool is_repeated = false;
};

class SentenceSelector {
 public:
  static constexpr std::size_t size = 2048;

  /// The weights must outlive the object. They are empty for an adapter without a selector.
  explicit SentenceSelector(std::span<const float> weights = {});

  static std::uint16_t feature_of(std::string_view word);

  /// Returns whether it has learned that at least a tenth of the answers repeat a sentence.
  /// Otherwise its other weights are mostly noise, and nothing may be quoted.
  bool is_active() const;
  /// Returns a value from 0 to 1. Training favours recall, so it is higher than a probability.
  double score(std::span<const std::uint16_t> features) const;
  /// Adds the gradient for the sentences of one input, with respect to the scaled weights.
  void add_gradient(std::span<const LabelledSentence> sentences, std::span<float> gradient) const;

 private:
  double scaled_weight(std::size_t index) const;
  double share_of_repeating_answers() const;

  std::span<const float> weights_;
};

}  // namespace hippocrypt::model
