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

struct LabelledInput {
  std::vector<LabelledSentence> sentences;
  bool resembles_answer = false;  ///< The repeated sentences together are worded like the answer.
};

class SentenceSelector {
 public:
  static constexpr std::size_t size = 2048;
  /// With this factor on the weights, LoRA's learning rate also suits the selector.
  static constexpr double weight_scale = 20;

  /// The weights must outlive the object. They are empty for an adapter without a selector.
  explicit SentenceSelector(std::span<const float> weights = {});

  static std::uint16_t feature_of(std::string_view word);

  /// Returns whether it has learned that quotes suit the task: enough answers repeat a sentence,
  /// and enough of those resemble what they repeat. Otherwise nothing may be quoted.
  bool is_active() const;
  /// Returns a value from 0 to 1. Training favours recall, so it is higher than a probability.
  double score(std::span<const std::uint16_t> features) const;
  /// Adds the gradient for one input, with respect to the scaled weights.
  void add_gradient(const LabelledInput& input, std::span<float> gradient) const;
  /// Scales the summed gradient of one privacy unit to at most 3/4 of the squared clipping norm.
  static void fit_to_clip(std::span<float> gradient, double clip);

 private:
  double scaled_weight(std::size_t index) const;
  double share_of_repeating_answers() const;
  double share_of_resembling_answers() const;

  std::span<const float> weights_;
};

}  // namespace hippocrypt::model
