#include "task/heads/tag_paths.hpp"

#include <cmath>

namespace hippocrypt::task {
namespace {

using TagWeights = std::array<double, 3>;

/// Returns, for each word and tag, the weight of the valid sequences from there to the end, which
/// `join` adds up or of which it takes the best. Only the ratios within a word have a meaning.
template <class Join>
std::vector<TagWeights> weights_to_the_end(std::span<const TagProbabilities> words, Join join) {
  constexpr double least_ratio = 1e-200;  // A long run of I must not underflow the other tags.
  std::vector<TagWeights> weights(words.size() + 1, TagWeights{1, 0, 0});
  for (std::size_t w = words.size(); w-- > 0;) {
    const TagWeights& next = weights[w + 1];
    const double closed = join(next[outside_tag], next[begin_tag]);
    std::ranges::copy(words[w], weights[w].begin());
    weights[w][outside_tag] *= std::max(closed / join(closed, next[inside_tag]), least_ratio);
  }
  return weights;
}

/// Runs the Viterbi algorithm.
std::vector<TaggedRun> runs_of_best_path(std::span<const TagProbabilities> words) {
  const auto best = weights_to_the_end(words, [](double a, double b) { return std::max(a, b); });
  std::vector<TaggedRun> runs;
  for (std::size_t w = 0; w < words.size(); ++w) {
    const auto [outside, begin, inside] = best[w];
    if (!runs.empty() && runs.back().end == w && inside > std::max(outside, begin)) {
      ++runs.back().end;
    } else if (begin > outside) {
      runs.push_back({w, w + 1});
    }
  }
  return runs;
}

}  // namespace

std::vector<TaggedRun> likeliest_mentions(std::span<const TagProbabilities> words) {
  std::vector<TaggedRun> runs = runs_of_best_path(words);
  const auto all = weights_to_the_end(words, std::plus{});
  const auto closed = [&all](std::size_t w) { return all[w][outside_tag] + all[w][begin_tag]; };
  // This is the probability that a mention which holds the word before w holds w too.
  const auto continues = [&](std::size_t w) {
    return all[w][inside_tag] / (closed(w) + all[w][inside_tag]);
  };
  std::vector<double> begins(words.size());
  double in_mention = 0;
  for (std::size_t w = 0; w < words.size(); ++w) {
    const double inside = in_mention * continues(w);
    begins[w] = (1 - inside) * all[w][begin_tag] / closed(w);
    in_mention = inside + begins[w];
  }
  for (TaggedRun& run : runs) {
    run.probability = begins[run.begin] * (1 - continues(run.end));
    for (std::size_t w = run.begin + 1; w < run.end; ++w) run.probability *= continues(w);
  }
  return runs;
}

}  // namespace hippocrypt::task
