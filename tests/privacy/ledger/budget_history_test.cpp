#include "privacy/ledger/budget_history.hpp"

#include <gtest/gtest.h>

#include "tests/privacy/ledger/ledger_fixture.hpp"

namespace hippocrypt::privacy {
namespace budget_history_test {

class BudgetHistoryTest : public ::testing::Test {
 protected:
  LedgerEntry& charge_round(const std::string& run, std::uint64_t round, double limit) {
    LedgerEntry entry = sample_entry(round);
    entry.run = run;
    entry.split = PatientSplit::of_run;
    entry.cohorts = {{first_cohort, limit}};
    rows_.push_back({rows_.size() + 1, ledger_row_version, entry, {}, {}});
    return rows_.back().entry;
  }

  void charge_evaluation(const std::string& run, std::uint64_t round, double limit) {
    LedgerEntry& entry = charge_round(run, round, limit);
    entry.mechanism = Mechanism::evaluation_gaussian;
    entry.sampling_rate = 1;
    entry.noise_multiplier = 4;
    entry.steps = 1;
  }

  std::vector<BudgetReportRow> events() const {
    return budget_history(rows_, first_cohort, PrivacyUnit::patient).events;
  }

  std::vector<std::string> labels() const {
    std::vector<std::string> all;
    for (const BudgetReportRow& event : events()) all.push_back(event.label());
    return all;
  }

  std::vector<LedgerRow> rows_;
};

TEST_F(BudgetHistoryTest, AnOverlapHasARowOfItsOwnAndChangesNoEarlierOne) {
  charge_round("one", 1, 6);
  charge_evaluation("one", 1, 6);
  charge_round("one", 2, 6);
  const std::vector<BudgetReportRow> before = events();
  EXPECT_GT(before[1].epsilon, before[0].epsilon);
  EXPECT_EQ(before[2].epsilon, before[1].epsilon) << "the larger of the two counts";
  charge_round("two", 1, 6);
  ASSERT_EQ(labels(), (std::vector<std::string>{"1", "evaluation", "2", "overlap", "1"}));
  const std::vector<BudgetReportRow> after = events();
  for (std::size_t i = 0; i < before.size(); ++i) EXPECT_EQ(after[i].epsilon, before[i].epsilon);
  BudgetAccountant all;
  for (const BudgetReportRow& event : before) all.add(event.event());
  EXPECT_EQ(after[3].epsilon, all.spent(1e-5).epsilon);
  EXPECT_GT(after[3].epsilon, after[2].epsilon);
  EXPECT_GT(after[4].epsilon, after[3].epsilon);
  EXPECT_TRUE(after[3].reason.starts_with("the run two may train on patients")) << after[3].reason;
}

TEST_F(BudgetHistoryTest, EachEventHasTheLimitAndDeltaOfItsTime) {
  charge_round("one", 1, 6);
  LedgerEntry& raise = charge_round("two", 1, 12);
  raise.mechanism = Mechanism::limit_raised;
  raise.steps = 0;
  charge_round("two", 1, 12);
  charge_round("three", 1, 9).delta = 1e-7;
  ASSERT_EQ(labels(), (std::vector<std::string>{"1", "new limit", "1", "new limit", "1"}));
  const std::vector<BudgetReportRow> all = events();
  EXPECT_EQ(all[0].limit, 6);
  EXPECT_EQ(all[1].epsilon, all[0].epsilon);
  EXPECT_EQ(all[1].reason, "the run two changed the limit from 6 to 12");
  EXPECT_EQ(all[2].limit, 12);
  EXPECT_EQ(all[2].delta, 1e-5);
  EXPECT_EQ(all[3].limit, 9);
  EXPECT_EQ(all[3].delta, 1e-7);
  EXPECT_GT(all[3].epsilon, all[2].epsilon) << "the same steps cost more at a smaller delta";
}

}  // namespace budget_history_test
}  // namespace hippocrypt::privacy
