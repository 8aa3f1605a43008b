// The engine on an account that several runs share.

#include <unistd.h>

#include <functional>

#include <gtest/gtest.h>

#include "tests/privacy/dp_sgd/privacy_engine_fixture.hpp"
#include "tests/privacy/registry/account_fixture.hpp"
#include "tests/support/errors.hpp"
#include "tests/support/seeded_random.hpp"

namespace hippocrypt::privacy {
namespace shared_account_test {

/// A run, with all that it needs.
struct Site {
  Site(std::shared_ptr<HospitalAccount> of, const std::string& run,
       PrivacyUnit unit = PrivacyUnit::patient)
      : account{std::move(of)},
        ledger{account->open_ledger().value()},
        engine{PrivacyEngine::create(
            usual_params(), ledger,
            {{}, unit, 3, std::bind_front(&HospitalAccount::note_head, account)},
            {run, "st-elsewhere", "0.1.0"}, sampler, noise, [] { return std::int64_t{0}; })} {}

  Status spend(std::uint64_t steps) { return spend_round(*engine, 1, steps); }
  double epsilon() { return engine->status(1).spent.rdp.epsilon; }
  std::uint64_t lots_left() { return engine->status(1).rounds_that_fit; }

  std::shared_ptr<HospitalAccount> account;
  Ledger ledger;
  SeededUniformSource sampler{SeededSequence{1, "sampler"}};
  test_support::SeededRandom noise{2};
  Result<PrivacyEngine> engine;
};

using SharedAccountTest = AccountTest;

double epsilon_of(std::uint64_t steps) {
  const SampledGaussian event{0.02, 1.0, steps};
  return rdp_epsilon({&event, 1}, 1e-5).epsilon;
}

TEST_F(SharedAccountTest, ARunStartsWhereTheLastOneEnded) {
  {
    Site site{open(notes_in()), "first"};
    ASSERT_TRUE(site.spend(20).has_value());
  }
  Site site{open(notes_in("elsewhere")), "second"};
  EXPECT_EQ(site.epsilon(), epsilon_of(20));
  ASSERT_TRUE(site.spend(5).has_value());
  EXPECT_EQ(site.epsilon(), epsilon_of(25));
}

TEST_F(SharedAccountTest, CountsWhatAnotherRunChargesWhileARoundIsUnderWay) {
  Site mine{open(notes_in()), "mine"};
  const std::uint64_t fit = mine.lots_left();
  PrivateRound round = mine.engine->begin_round(1, fit).value();  // all that is left
  ASSERT_TRUE(idle_step(round).has_value());
  Site theirs{open(notes_in("second")), "theirs"};
  EXPECT_EQ(theirs.epsilon(), epsilon_of(1));
  ASSERT_TRUE(theirs.spend(10).has_value());
  std::uint64_t taken = 1;
  auto step = idle_step(round);
  for (; step.has_value(); step = idle_step(round)) ++taken;
  EXPECT_EQ(step.error().code, Errc::budget_exhausted);
  EXPECT_EQ(taken, fit - 10);
  EXPECT_LE(mine.engine->status(1).spent.epsilon, 2.0);
}

TEST_F(SharedAccountTest, TwoProcessesTogetherStayWithinTheBudget) {
  const std::uint64_t fit = Site{open(notes_in("probe")), "probe"}.lots_left();
  std::vector<pid_t> children;
  for (int process = 1; process <= 2; ++process) {
    children.push_back(in_child([&] {
      const std::string name = std::to_string(process);
      Site site{open(notes_in("of-" + name)), "process-" + name};
      Status status;
      while (status.has_value()) status = site.spend(1);
      ::_exit(status.error().code == Errc::budget_exhausted ? 0 : 1);
    }));
  }
  for (const pid_t child : children) EXPECT_EQ(end_of(child), 0);
  EXPECT_EQ(counted(notes_in("look")), fit);
}

TEST_F(SharedAccountTest, AnotherUnitOnTheSameAccountIsRefused) {
  {
    Site site{open(notes_in()), "first"};
    ASSERT_TRUE(site.spend(1).has_value());
  }
  const Site notes{open(notes_in("second")), "second", PrivacyUnit::note};
  EXPECT_TRUE(fails_with(notes.engine, Errc::mismatch, {"an account of another name"}));
}

}  // namespace shared_account_test
}  // namespace hippocrypt::privacy
