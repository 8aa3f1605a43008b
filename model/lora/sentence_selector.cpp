#include "model/lora/sentence_selector.hpp"

#include <algorithm>
#include <cmath>

#include "hippocrypt/check.hpp"
#include "model/lora/unit_gradient.hpp"

namespace hippocrypt::model {
namespace {

constexpr std::size_t repeating_share_index = 0, resembling_share_index = 1;
constexpr std::size_t sentence_bias_index = 2, first_word_index = 3;

/// An untrained selector has these logits, so that it selects nothing.
constexpr double repeating_share_prior = -5, sentence_prior = -2;
constexpr double least_repeating_share = 0.1, least_resembling_share = 0.4;
/// Below this share, sentences are not learned, so that LoRA keeps the clipping norm.
constexpr double least_share_to_learn = 0.35;
constexpr double sentence_bias_value = 0.3;
/// Few sentences are repeated, so each of them counts more in the loss.
constexpr double repeated_sentence_weight = 4;

double selector_sigmoid(double logit) { return 1 / (1 + std::exp(-logit)); }

/// The words of a sentence form a vector of length 1.
double word_feature_value(std::span<const std::uint16_t> features) {
  return 1 / std::sqrt(static_cast<double>(std::max<std::size_t>(features.size(), 1)));
}

}  // namespace

SentenceSelector::SentenceSelector(std::span<const float> weights) : weights_{weights} {
  HIPPOCRYPT_CHECK(weights.empty() || weights.size() == size);
}

std::uint16_t SentenceSelector::feature_of(std::string_view word) {
  std::uint32_t hash = 2166136261U;  // This is FNV-1a.
  for (const char byte : word) hash = (hash ^ static_cast<unsigned char>(byte)) * 16777619U;
  return static_cast<std::uint16_t>(first_word_index + hash % (size - first_word_index));
}

double SentenceSelector::scaled_weight(std::size_t index) const {
  HIPPOCRYPT_CHECK(index < weights_.size());
  return weight_scale * static_cast<double>(weights_[index]);
}

double SentenceSelector::share_of_repeating_answers() const {
  return selector_sigmoid(repeating_share_prior + scaled_weight(repeating_share_index));
}

double SentenceSelector::share_of_resembling_answers() const {
  return selector_sigmoid(scaled_weight(resembling_share_index));
}

bool SentenceSelector::is_active() const {
  return !weights_.empty() && share_of_repeating_answers() >= least_repeating_share &&
         share_of_resembling_answers() >= least_resembling_share;
}

double SentenceSelector::score(std::span<const std::uint16_t> features) const {
  const double bias = sentence_prior + sentence_bias_value * scaled_weight(sentence_bias_index);
  double of_words = 0;
  for (const std::uint16_t feature : features) of_words += scaled_weight(feature);
  return selector_sigmoid(bias + word_feature_value(features) * of_words);
}

void SentenceSelector::add_gradient(const LabelledInput& input, std::span<float> gradient) const {
  HIPPOCRYPT_CHECK(gradient.size() == size);
  const bool repeats = std::ranges::any_of(input.sentences, &LabelledSentence::is_repeated);
  gradient[repeating_share_index] +=
      static_cast<float>(share_of_repeating_answers() - (repeats ? 1 : 0));
  const double resembling = share_of_resembling_answers();
  if (repeats)
    gradient[resembling_share_index] +=
        static_cast<float>(resembling - (input.resembles_answer ? 1 : 0));
  if (resembling < least_share_to_learn) return;
  for (const auto& [features, is_repeated] : input.sentences) {
    const double predicted = score(features);
    const double error = is_repeated ? repeated_sentence_weight * (predicted - 1) : predicted;
    gradient[sentence_bias_index] += static_cast<float>(error * sentence_bias_value);
    const auto of_word = static_cast<float>(error * word_feature_value(features));
    for (const std::uint16_t feature : features) gradient[feature] += of_word;
  }
}

void SentenceSelector::fit_to_clip(std::span<float> gradient, double clip) {
  // The two shares are bounded on their own, so that long inputs count in them as short ones do.
  for (float& value : gradient.first(sentence_bias_index)) value = std::clamp(value, -1.0F, 1.0F);
  const std::span<float> of_sentences = gradient.subspan(sentence_bias_index);
  const double excess = std::max(1.0, std::sqrt(square_of_layer(of_sentences)) / 2);
  for (float& value : of_sentences) value /= static_cast<float>(excess);
  // The squared length is now at most 1 + 1 + 4.
  for (float& value : gradient) value *= static_cast<float>(clip / std::sqrt(8.0));
}

}  // namespace hippocrypt::model
