#include "clinical/heads/mention_chain.hpp"

#include <algorithm>
#include <cmath>

namespace hippocrypt::task {

MentionChain::MentionChain(std::span<const ChainWord> words) : words_(words.size()) {
  // The forward pass keeps only ratios, which cannot overflow: `first` is the probability that a
  // mention with this word begins here, and `last` that one ends here if none goes further.
  const auto weight = [](float score) { return static_cast<double>(std::exp(score)); };
  double open = 0;
  for (std::size_t w = 0; w < words.size(); ++w) {
    const double begun = weight(words[w].first);
    const double entered = begun + (words[w].opens_window ? 0 : open);
    const double inside = entered * weight(words[w].inside), ended = inside * weight(words[w].last);
    words_[w] = {.first = begun / entered, .last = ended / (1 + ended)};
    log_partition_ += std::log(1 + ended);
    open = inside / (1 + ended);
  }
  double continued = 0;
  for (std::size_t w = words.size(); w-- > 0;) {
    Marginals& word = words_[w];
    word.last *= 1 - continued;
    word.inside = std::min(word.last + continued, 1.0);
    word.first *= word.inside;
    continued = word.inside - word.first;
  }
}

std::vector<TaggedRun> MentionChain::likely_mentions(double least) const {
  std::vector<TaggedRun> runs;
  for (std::size_t end = 1; end <= words_.size(); ++end) {
    double rest = words_[end - 1].last;  // of the mentions that begin here or earlier
    for (std::size_t w = end; w-- > 0 && rest >= least;) {
      const double own = rest * words_[w].first / words_[w].inside;
      if (own >= least) runs.push_back({w, end, own});
      rest -= own;
    }
  }
  return runs;
}

}  // namespace hippocrypt::task
