#include "clinical/heads/link_pairs.hpp"

#include <algorithm>
#include <cmath>
#include <limits>

#include "clinical/heads/word_windows.hpp"
#include "task/config/assertion_outputs.hpp"

namespace hippocrypt::task {
namespace {

// All numbers were chosen on a development split.
constexpr double pair_prior = -0.8, farther_cost = 1.05, distance_cost = 0.6, adjacent_gain = 0.35;
constexpr double overlap_cost = 1.2, bracket_cost = 2.4, clause_cost = 0.8;
/// A link into another sentence of the item is rarer, above all into a later one.
constexpr double earlier_sentence_cost = 0.5, later_sentence_cost = 3;
constexpr float end_weight = 0.27F, between_weight = 0.36F, around_weight = 0.22F;

/// These are in the order of link_zones. The name of a mention's zone says whether it is the
/// earlier or the later one, and that of the words between where the link leads.
enum LinkZone : std::uint8_t {
  from_earlier,
  from_later,
  to_earlier,
  to_later,
  between_later,
  between_earlier,
  before_pair,
  behind_pair
};

/// Returns the words between two mentions, which are negative if they overlap.
std::ptrdiff_t gap_between(const LinkEnd& a, const LinkEnd& b) {
  return static_cast<std::ptrdiff_t>(std::max(a.begin, b.begin)) -
         static_cast<std::ptrdiff_t>(std::min(a.end, b.end));
}

/// Returns the part of a pair's fixed term that does not depend on other mentions.
double prior_of_pair(const LinkEnd& a, const LinkEnd& b, std::span<const std::uint8_t> marks) {
  const std::ptrdiff_t gap = gap_between(a, b);
  if (gap <= 0) return pair_prior + (gap == 0 ? adjacent_gain : -overlap_cost);
  const auto between = marks.subspan(std::min(a.end, b.end), static_cast<std::size_t>(gap));
  const auto count = [between](std::uint8_t mark) {
    return std::ranges::count_if(between, [mark](std::uint8_t own) { return (own & mark) != 0; });
  };
  return pair_prior - distance_cost * std::log1p(static_cast<double>(gap)) -
         (count(opens_bracket_mark) != count(closes_bracket_mark) ? bracket_cost : 0) -
         (count(clause_mark) > 0 ? clause_cost : 0);
}

double cost_of_sentences(const LinkEnd& from, const LinkEnd& to,
                         std::span<const std::uint8_t> marks) {
  for (std::size_t row = std::min(from.begin, to.begin); row < std::max(from.begin, to.begin);
       ++row) {
    if ((marks[row + 1] & detail_mark) != 0)
      return to.begin < from.begin ? earlier_sentence_cost : later_sentence_cost;
  }
  return 0;
}

void sort_ends(std::vector<LinkEnd>& ends) {
  const auto rows = [](const LinkEnd& one) { return std::pair{one.begin, one.end}; };
  std::ranges::stable_sort(ends, {}, rows);
  const auto is_same = [&](const LinkEnd& a, const LinkEnd& b) { return rows(a) == rows(b); };
  ends.erase(std::unique(ends.begin(), ends.end(), is_same), ends.end());
}

/// Calls `take` with the row, the zone and the weight of each output in the pair's score.
template <class Take>
void for_each_term(const LinkEnd& from, const LinkEnd& to, const Take& take) {
  const auto pool = [&](std::size_t begin, std::size_t end, LinkZone zone, float weight) {
    for (std::size_t row = begin; row < end; ++row) take(row, zone, weight);
  };
  const bool leads_on = from.begin < to.begin;
  pool(from.begin, from.end, leads_on ? from_earlier : from_later,
       end_weight / static_cast<float>(from.end - from.begin));
  pool(to.begin, to.end, leads_on ? to_later : to_earlier,
       end_weight / static_cast<float>(to.end - to.begin));
  const auto gap = static_cast<float>(std::max<std::ptrdiff_t>(gap_between(from, to), 1));
  pool(from.end, to.begin, between_later, between_weight / std::sqrt(gap));
  pool(to.end, from.begin, between_earlier, between_weight / std::sqrt(gap));
  const std::size_t begin = std::min(from.begin, to.begin), end = std::max(from.end, to.end);
  if (begin > from.window_begin) take(begin - 1, before_pair, around_weight);
  if (end < from.window_end) take(end, behind_pair, around_weight);
}

}  // namespace

std::vector<LinkChoice> link_choices(std::vector<LinkEnd> from, std::vector<LinkEnd> to,
                                     std::span<const std::uint8_t> marks) {
  constexpr auto far = std::numeric_limits<std::ptrdiff_t>::max();
  sort_ends(from);
  sort_ends(to);
  std::vector<LinkChoice> choices;
  std::vector<std::ptrdiff_t> nearest_to(to.size(), far);
  const auto first_of = [&to](const LinkEnd& own) {
    return static_cast<std::size_t>(std::ranges::lower_bound(to, own.begin, {}, &LinkEnd::begin) -
                                    to.begin());
  };
  for (const LinkEnd& own : from) {
    LinkChoice choice{own};
    for (std::size_t slot = 0, next = first_of(own); slot < 2 * link_reach; ++slot) {
      const std::size_t at = next + slot - link_reach;  // Below 0, it wraps around.
      if (at >= to.size() || to[at].window_begin != own.window_begin) continue;
      if (to[at].begin == own.begin && to[at].end == own.end) continue;
      choice.candidates.push_back({to[at], slot});
      nearest_to[at] = std::min(nearest_to[at], gap_between(own, to[at]));
    }
    if (!choice.candidates.empty()) choices.push_back(std::move(choice));
  }
  for (LinkChoice& choice : choices) {
    std::ptrdiff_t nearest = far;
    for (const LinkCandidate& one : choice.candidates)
      nearest = std::min(nearest, gap_between(choice.from, one.to));
    for (LinkCandidate& one : choice.candidates) {
      const std::ptrdiff_t gap = gap_between(choice.from, one.to);
      const std::ptrdiff_t rival = nearest_to[first_of(choice.from) + one.slot - link_reach];
      one.prior = prior_of_pair(choice.from, one.to, marks) - (gap > nearest ? farther_cost : 0) -
                  (gap > rival ? farther_cost : 0) - cost_of_sentences(choice.from, one.to, marks);
    }
  }
  return choices;
}

LinkOdds link_odds(const LinkChoice& choice, ConstMatrixView outputs) {
  LinkOdds odds;
  double log_all = 0;  // of all sets, as if the empty one had the score 0
  for (const LinkCandidate& candidate : choice.candidates) {
    double score = candidate.prior;
    for_each_term(choice.from, candidate.to, [&](std::size_t row, LinkZone zone, float weight) {
      score += static_cast<double>(weight * (outputs(row, zone) - assertion_offset));
    });
    // The bound keeps subnormal numbers, which are slow, out of the gradients.
    log_all += std::log1p(std::exp(odds.scores.emplace_back(std::clamp(score, -25.0, 25.0))));
  }
  odds.log_partition = std::log(std::expm1(log_all) + std::exp(unlinked_score));
  for (const double score : odds.scores)
    odds.probabilities.push_back(std::exp(log_all - odds.log_partition) / (1 + std::exp(-score)));
  return odds;
}

void add_pair_gradient(const LinkEnd& from, const LinkEnd& to, float slope, MatrixView gradient) {
  for_each_term(from, to, [&](std::size_t row, LinkZone zone, float weight) {
    gradient(row, zone) += slope * weight;
  });
}

}  // namespace hippocrypt::task
