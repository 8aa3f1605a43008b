#include "privacy/ledger/cohort_rows.hpp"

#include <gtest/gtest.h>

#include <cmath>

#include "privacy/dp_sgd/dp_account.hpp"
#include "privacy/registry/note_tags.hpp"
#include "tests/privacy/ledger/ledger_fixture.hpp"

namespace hippocrypt::privacy {
namespace {

using CohortLimits = std::vector<CohortLimit>;

TEST(CohortLimits, ADefaultChangesNoFiniteLimitAndGivesANewCohortAtMostTheNewest) {
  LedgerEntry entry;
  entry.cohorts = {{"open", HUGE_VAL}, {"high", 12}, {"low", 3}};
  entry.delta = 1e-5;
  RecordedLimits recorded;
  recorded.add(entry);
  const std::vector<std::string> cohorts{"open", "high", "low", "new"};
  EXPECT_EQ(recorded.for_run(cohorts, 8, true),
            (CohortLimits{{"open", 8}, {"high", 12}, {"low", 3}, {"new", 3}}));
  const auto raises = recorded.raised_by(recorded.for_run(cohorts, 8, false), 1e-5);
  ASSERT_EQ(raises.size(), 2U);
  EXPECT_EQ(raises.front().cohort, "low");
  EXPECT_TRUE(raises.back().is_new_cohort);
  const CohortLimits same{{"open", 8}, {"low", 3}};
  EXPECT_TRUE(recorded.raised_by(same, 1e-6).empty());
  ASSERT_EQ(recorded.raised_by(same, 1e-4).size(), 1U);
  EXPECT_EQ(recorded.raised_by(same, 1e-4).front().from_delta, 1e-5);
}

TEST(CohortLimits, OnlyTheWrittenFormIsRead) {
  const CohortLimits limits{{"first", 0.1}, {"2025", HUGE_VAL}};
  EXPECT_EQ(parse_cohort_limits(cohort_limits_text(limits)), limits);
  for (const char* text : {"first", "first=8.0", "first=8,", "first=8x"})
    EXPECT_FALSE(parse_cohort_limits(text)) << text;
}

class CohortAccountTest : public LedgerTest {
 protected:
  static DpAccount account_on(Ledger& ledger, std::vector<std::string> cohorts, double budget,
                              bool is_default) {
    DpSgdParams params{.sampling_rate = 1,
                       .noise_multiplier = 4,
                       .clip = 1,
                       .expected_lot = 1,
                       .delta = 1e-5,
                       .budget = budget};
    params.cohorts = std::move(cohorts);
    params.is_budget_default = is_default;
    return {params, ledger, {{}, PrivacyUnit::patient, 1}, sample_entry(1), [] { return 0; }};
  }
  static bool charges(DpAccount& account) {
    auto permit = account.permit(1, 0, 1, 1);
    return permit && account.charge_lot(*permit, 1);
  }
};

// One step costs epsilon 0.93, and two cost 1.36.
TEST_F(CohortAccountTest, AStepMustFitEveryCohort) {
  Ledger ledger = open_or_die();
  DpAccount old = account_on(ledger, {"a"}, 1, true),
            both = account_on(ledger, {"a", "b"}, 8, true);
  DpAccount other = account_on(ledger, {"b"}, 1, true);
  EXPECT_TRUE(charges(old));
  EXPECT_FALSE(charges(both));
  EXPECT_TRUE(charges(other));
  EXPECT_EQ(both.spent().epsilon, old.spent().epsilon);
}

TEST_F(CohortAccountTest, ADefaultDoesNotUndoWhatAnotherProcessHasLowered) {
  Ledger ledger = open_or_die(), elsewhere = open_or_die();
  DpAccount running = account_on(ledger, {"a"}, 8, true);
  ASSERT_TRUE(charges(running));
  auto permit = running.permit(2, 1, 1, 1).value();
  DpAccount strict = account_on(elsewhere, {"a"}, 3, false);
  ASSERT_TRUE(charges(strict));
  ASSERT_TRUE(running.charge_lot(permit, 1));
  EXPECT_EQ(ledger.rows().size(), 3U);
  EXPECT_EQ(ledger.rows().back().entry.cohorts, (CohortLimits{{"a", 3}}));
}

TEST(CohortTags, ATagIsFoundHoweverUnevenTheListIs) {
  for (const std::uint64_t first : {std::uint64_t{0}, std::uint64_t{1} << 63U, UINT64_MAX - 2000}) {
    std::vector<std::uint64_t> tags;
    EXPECT_FALSE(has_tag(tags, first));
    for (std::uint64_t i = 0; i <= 1000; ++i) tags.push_back(first + 2 * i);
    for (std::uint64_t i = 0; i <= 2000; ++i) EXPECT_EQ(has_tag(tags, first + i), i % 2 == 0);
  }
}

TEST(CohortRows, ACollusionLimitStaysUntilARunStatesAnother) {
  RecordedLimits recorded;
  LedgerEntry entry;
  entry.delta = 1e-5;
  entry.cohorts = {{"first", 8, 20}};
  recorded.add(entry);
  const std::vector<std::string> cohorts{"first", "2026"};
  const auto kept = recorded.for_run(cohorts, 8, false);
  EXPECT_EQ(cohort_limits_text(kept), "first=8/20,2026=8/20");
  EXPECT_EQ(parse_cohort_limits("first=8/20,2026=8/20"), kept);
  EXPECT_TRUE(recorded.raised_by(kept, 1e-5).empty());
  EXPECT_TRUE(recorded.raised_by(recorded.for_run(cohorts, 8, true, 10), 1e-5).empty());
  const auto raises = recorded.raised_by(recorded.for_run(cohorts, 8, true, 30), 1e-5);
  ASSERT_EQ(raises.size(), 2U);
  EXPECT_TRUE(raises.front().is_collusion);
  EXPECT_FALSE(parse_cohort_limits("first=8/"));
  EXPECT_FALSE(parse_cohort_limits("first=8/inf"));
}

}  // namespace
}  // namespace hippocrypt::privacy
