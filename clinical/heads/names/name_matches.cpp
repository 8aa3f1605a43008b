#include "clinical/heads/names/name_matches.hpp"

#include <algorithm>
#include <cmath>

namespace hippocrypt::task {
namespace {

constexpr double sum_damping = 0.6;

}  // namespace

std::uint8_t stored_feature(double value) {
  if (value == 0) return 0;  // Nearly all features are, and a division is slow.
  return static_cast<std::uint8_t>(std::min(255.0, value / double{NameMatches::unit} + 0.5));
}

double damped_sum(double squares) { return squares > 0 ? sum_damping * std::log1p(squares) : 0; }

NameMatches matches_of_case(const TaskConfig& task, std::span<const NameMatches* const> notes) {
  if (notes.size() == 1) return *notes.front();
  const std::size_t features = name_features(task);
  NameMatches all{std::vector<std::uint8_t>(task.labels.size() * features)};
  for (const NameMatches* note : notes) all.name_words = std::max(all.name_words, note->name_words);
  std::vector<double> squares(task.labels.size());
  for (const NameMatches* note : notes) {
    const bool is_related = has_multi_label(task) || 3 * note->name_words + 4 >= 2 * all.name_words;
    if (is_related)
      all.buckets.insert(all.buckets.end(), note->buckets.begin(), note->buckets.end());
    for (std::size_t at = 0; at < all.features.size(); ++at) {
      const std::uint8_t value = note->features[at];
      const std::size_t feature = at % features;
      if (value == 0 || (!is_related && (feature == in_note || feature == all_sentences))) continue;
      if (feature == all_sentences)
        squares[at / features] += std::expm1(value * double{NameMatches::unit} / sum_damping);
      all.features[at] = std::max(all.features[at], value);
    }
  }
  for (std::size_t label = 0; label < squares.size(); ++label)
    all.features[label * features + all_sentences] = stored_feature(damped_sum(squares[label]));
  std::ranges::sort(all.buckets);
  all.buckets.erase(std::unique(all.buckets.begin(), all.buckets.end()), all.buckets.end());
  return all;
}

}  // namespace hippocrypt::task
