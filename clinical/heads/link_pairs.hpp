// The pairs of nearby mentions that a link may join, and their probabilities. Stored heads
// depend on these rules, so they never change.
#pragma once

#include <span>
#include <vector>

#include "base/matrix.hpp"

namespace hippocrypt::task {

/// Holds the rows of a mention, and those of the windows that its links reach.
struct LinkEnd {
  std::size_t begin = 0, end = 0, window_begin = 0, window_end = 0;
  std::size_t mention = 0;  ///< The caller knows it by this number.
};

/// On each side, so many mentions are candidates, so that a byte has a bit for each.
inline constexpr std::size_t link_reach = 4;

struct LinkCandidate {
  LinkEnd to;
  std::size_t slot = 0;  ///< below 2 * link_reach
  double prior = 0;
};

struct LinkChoice {
  LinkEnd from;
  std::vector<LinkCandidate> candidates = {};
};

/// Returns the mentions of `from` that have candidates. Mentions with the same rows count once.
/// Takes WordWindows::row_marks().
std::vector<LinkChoice> link_choices(std::vector<LinkEnd> from, std::vector<LinkEnd> to,
                                     std::span<const std::uint8_t> marks);

struct LinkOdds {
  std::vector<double> scores, probabilities;  ///< of each candidate
  double log_partition = 0;
};

/// The empty set has this score.
inline constexpr double unlinked_score = -3;

/// Takes one link's outputs (words, link_zones).
LinkOdds link_odds(const LinkChoice& choice, ConstMatrixView outputs);

/// Adds `slope` times the derivative of the pair's score to `gradient` (words, link_zones).
void add_pair_gradient(const LinkEnd& from, const LinkEnd& to, float slope, MatrixView gradient);

}  // namespace hippocrypt::task
