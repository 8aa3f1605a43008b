#pragma once
// Running checks on a mechanism, and judging them.

#include <gtest/gtest.h>

#include "privacy/audit/canaries.hpp"

namespace hippocrypt::privacy::audit {

/// Tosses `count` canaries by the words of `coins` and scores them over steps of one kind.
template <class Coins>
std::vector<Scored> score_canaries(const Mechanism& mechanism, const ClaimedSteps& claimed,
                                   std::size_t count, double norm_over_clip, Coins& coins) {
  auto canaries = toss_canaries(count, [&] { return coins.next_u64(); });
  EXPECT_TRUE(add_scores(mechanism, claimed, norm_over_clip, canaries));
  return canaries;
}

/// At `significance` for all of them together.
inline void expect_pass(const std::vector<CheckResult>& results,
                        double significance = default_significance) {
  for (const CheckResult& result : results) {
    EXPECT_TRUE(result.passes(bonferroni(significance, results.size())))
        << result.name << ": " << result.finding << ", p = " << result.p_value;
  }
}

}  // namespace hippocrypt::privacy::audit
