#include "federation/aggregator/strategies/strategy_table.hpp"

#include <gtest/gtest.h>

#include "contributions_of.hpp"

namespace hippocrypt::federation {
namespace {

TEST(StrategyTableTest, EveryRowMakesAStrategyThatMovesByACommonUpdate) {
  for (const StrategyRow& row : strategy_table()) {
    SCOPED_TRACE(row.name);
    EXPECT_EQ(&strategy_row(row.kind()), &row);
    EXPECT_FALSE(row.summary.empty());
    EXPECT_FALSE(row.source.empty());
    const AggregationConfig config{.strategy = row.kind()};
    const auto strategy = make_strategy(config);
    const std::vector<std::vector<float>> updates(5, std::vector<float>{0.25F, -0.25F});
    const auto next =
        strategy->apply(std::vector<float>{1, 1}, test_support::contributions_of(updates)).value();
    EXPECT_GT(next[0], 1);
    EXPECT_LT(next[1], 1);
    auto again = make_strategy(config);
    EXPECT_TRUE(again->restore(strategy->save()).has_value());
  }
}

TEST(StrategyTableTest, RowsKeepThePlacesThatSavedStatesHold) {
  EXPECT_STREQ(to_string(StrategyKind::fedavg), "fedavg");
  EXPECT_STREQ(to_string(StrategyKind::fedprox), "fedprox");
  EXPECT_STREQ(to_string(StrategyKind::fedavgm), "fedavgm");
  EXPECT_STREQ(to_string(StrategyKind::fedadam), "fedadam");
  EXPECT_STREQ(to_string(StrategyKind::fedyogi), "fedyogi");
  EXPECT_STREQ(to_string(StrategyKind::fedadagrad), "fedadagrad");
  EXPECT_STREQ(to_string(StrategyKind::norm_bound), "norm-bound");
  EXPECT_STREQ(to_string(StrategyKind::median), "median");
  EXPECT_STREQ(to_string(StrategyKind::trimmed_mean), "trimmed-mean");
  EXPECT_STREQ(to_string(StrategyKind::krum), "krum");
  EXPECT_STREQ(to_string(StrategyKind::geometric_median), "geometric-median");
}

TEST(StrategyTableTest, OnlyKrumNeedsManyContributors) {
  for (const StrategyRow& row : strategy_table()) {
    const AggregationConfig config{.strategy = row.kind(), .faulty = 2};
    EXPECT_EQ(fewest_contributors(config), row.kind() == StrategyKind::krum ? 7U : 1U);
  }
}

}  // namespace
}  // namespace hippocrypt::federation
