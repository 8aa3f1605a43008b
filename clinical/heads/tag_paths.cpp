#include "clinical/heads/tag_paths.hpp"

#include <cmath>

namespace hippocrypt::task {
namespace {

using TagWeights = std::array<double, 3>;

/// Returns, for each word and tag, the weight of the valid sequences from there to the end, which
/// `join` adds up or of which it takes the best. Only the ratios within a word have a meaning.
template <class Join>
std::vector<TagWeights> weights_to_the_end(std::span<const TagProbabilities> words, double adjacent,
                                           Join join) {
  constexpr double least_ratio = 1e-200;  // A long run of I must not underflow the other tags.
  std::vector<TagWeights> weights(words.size() + 1, TagWeights{1, 0, 0});
  for (std::size_t w = words.size(); w-- > 0;) {
    const TagWeights& next = weights[w + 1];
    const double closed = join(next[outside_tag], next[begin_tag]);
    const double open = join(join(next[outside_tag], adjacent * next[begin_tag]), next[inside_tag]);
    std::ranges::copy(words[w], weights[w].begin());
    weights[w][outside_tag] *= std::max(closed / open, least_ratio);
  }
  return weights;
}

/// Runs the Viterbi algorithm.
std::vector<TaggedRun> runs_of_best_path(std::span<const TagProbabilities> words, double adjacent) {
  const auto best =
      weights_to_the_end(words, adjacent, [](double a, double b) { return std::max(a, b); });
  std::vector<TaggedRun> runs;
  for (std::size_t w = 0; w < words.size(); ++w) {
    auto [outside, begin, inside] = best[w];
    const bool is_open = !runs.empty() && runs.back().end == w;
    if (is_open) begin *= adjacent;
    if (is_open && inside > std::max(outside, begin)) {
      ++runs.back().end;
    } else if (begin > outside) {
      runs.push_back({w, w + 1});
    }
  }
  return runs;
}

}  // namespace

std::vector<TaggedRun> likeliest_mentions(std::span<const TagProbabilities> words,
                                          double adjacent) {
  std::vector<TaggedRun> runs = runs_of_best_path(words, adjacent);
  const auto all = weights_to_the_end(words, adjacent, std::plus{});
  // Each word begins a mention with one probability, and continues an open one with the other.
  std::vector<double> begins(all.size()), continues(all.size());
  double in_mention = 0;
  for (std::size_t w = 0; w < words.size(); ++w) {
    const auto [outside, begin, inside] = all[w];
    const double open = outside + adjacent * begin + inside;
    continues[w] = inside / open;
    begins[w] = std::lerp(begin / (outside + begin), adjacent * begin / open, in_mention);
    in_mention = std::min(in_mention * continues[w] + begins[w], 1.0);
  }
  for (TaggedRun& run : runs) {
    run.probability = begins[run.begin] * (1 - continues[run.end]);
    for (std::size_t w = run.begin + 1; w < run.end; ++w) run.probability *= continues[w];
  }
  return runs;
}

}  // namespace hippocrypt::task
