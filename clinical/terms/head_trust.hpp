// Says how far a head may go beyond the list that it has learned from. This depends only on the
// list, which is public.
#pragma once

#include <algorithm>
#include <cstddef>
#include <vector>

namespace hippocrypt::task {

struct HeadTrust {
  double odds_factor = 1;  // for the head's own mentions
  bool may_widen = true;   // It may replace a match by a longer mention.

  // Takes the number of words in each term of one kind. The figures were chosen on development
  // splits.
  //
  // Training assumes that a list misses every second mention, as a few typed terms and the long
  // names of a terminology do. Hundreds of short terms are the notes' own wording and miss far
  // fewer, so a mention that they lack is less likely than the head thinks. Where most terms are
  // single words, as for drugs, a word beside a match is seldom part of the mention.
  static HeadTrust for_terms(std::vector<std::size_t> words) {
    constexpr std::size_t most_words_of_short_term = 2;
    constexpr double few_terms = 100, least_factor = 0.2;
    std::ranges::sort(words);
    const std::size_t median = words.at(words.size() / 2);
    if (median > most_words_of_short_term) return {};
    return {std::clamp(few_terms / static_cast<double>(words.size()), least_factor, 1.0),
            median > 1};
  }

  double confidence_of(double probability) const {
    if (odds_factor == 1) return probability;
    return odds_factor * probability / (odds_factor * probability + 1 - probability);
  }
};

}  // namespace hippocrypt::task
