#include "task/names/name_matches.hpp"

#include <algorithm>
#include <cmath>
#include <map>
#include <ranges>

namespace hippocrypt::task {
namespace {

constexpr double sum_damping = 0.6;

}  // namespace

NameMatches::OfLabel NameMatches::of(std::size_t label) const {
  const auto found = std::ranges::lower_bound(labels, label, {}, &OfLabel::label);
  return found != labels.end() && found->label == label ? *found : OfLabel{};
}

std::uint8_t stored_feature(double value) {
  if (value == 0) return 0;  // Nearly all features are, and a division is slow.
  return static_cast<std::uint8_t>(std::min(255.0, value / double{NameMatches::unit} + 0.5));
}

double damped_sum(double squares) { return squares > 0 ? sum_damping * std::log1p(squares) : 0; }

NameMatches matches_of_case(const TaskConfig& task, std::span<const NameMatches* const> notes) {
  if (notes.size() == 1) return *notes.front();
  NameMatches all;
  for (const NameMatches* note : notes) all.name_words = std::max(all.name_words, note->name_words);
  std::map<std::uint32_t, std::pair<NameMatches::OfLabel, double>> labels;
  for (const NameMatches* note : notes) {
    const bool is_related = has_multi_label(task) || 3 * note->name_words + 4 >= 2 * all.name_words;
    if (is_related) all.buckets.append_range(note->buckets);
    for (NameMatches::OfLabel own : note->labels) {
      if (!is_related) own.features[in_note] = own.features[all_sentences] = 0;
      auto& [most, squares] = labels[own.label];
      most.label = own.label;
      if (own.features[best_phrase] >= most.features[best_phrase]) most.neighbours = own.neighbours;
      squares += std::expm1(double{own[all_sentences]} / sum_damping);
      std::ranges::transform(most.features, own.features, most.features.begin(), std::ranges::max);
    }
  }
  for (auto& [most, squares] : labels | std::views::values) {
    most.features[all_sentences] = stored_feature(damped_sum(squares));
    all.labels.push_back(most);
  }
  std::ranges::sort(all.buckets);
  all.buckets.erase(std::unique(all.buckets.begin(), all.buckets.end()), all.buckets.end());
  return all;
}

}  // namespace hippocrypt::task
