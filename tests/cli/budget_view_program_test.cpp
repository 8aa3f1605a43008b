// `hippocrypt budget`: drawings, what-ifs, the statement and --watch, on the ledgers of tiny runs.

#include <cmath>

#include "tests/cli/simulate_fixture.hpp"

namespace hippocrypt::cli {
namespace {

class BudgetViewProgramTest : public SimulateProgramTest {};

TEST_F(BudgetViewProgramTest, DrawsAllRunsOfTheDataSet) {
  const Words flags{"--set", "privacy.ledger=dataset", "--set", "privacy.budget=30"};
  ASSERT_EQ(simulate_plain(flags).exit_code, 0);
  ASSERT_EQ(simulate_plain(flags).exit_code, 0);
  const Outcome outcome = succeeded(run(
      {"budget", "out/tiny-2", "--width", "90", "--ascii", "--png", "e.png", "--svg", "e.svg"}));
  EXPECT_TRUE(contains(outcome.out, "Epsilon spent by round: tiny-2")) << outcome.out;
  EXPECT_EQ(lines_with(outcome.out, {"tiny-2 from round 3"}), 3U) << outcome.out;
  EXPECT_TRUE(contains(outcome.out, "* where curves overlap")) << outcome.out;
  EXPECT_TRUE(contains(outcome.out, "neighbours: one patient added or removed")) << outcome.out;
  EXPECT_EQ(read_bytes(folder() / "e.png").substr(0, 4), "\x89PNG");
  EXPECT_TRUE(contains(read_bytes(folder() / "e.svg"), "</svg>"));
  const Outcome failed = run({"budget", "out/tiny-2", "--png", "nowhere/e.png"});
  expect_refused(failed, 1, {"cannot write nowhere/e.png"});
  expect_refused(run({"budget", "out/tiny-2", "--width", "3"}), 2, {"--width"});
}

TEST_F(BudgetViewProgramTest, NamesTheEarlierRunsThatRaiseAModelsEpsilonAboveItsLedgers) {
  const Outcome first = succeeded(simulate_plain({}));
  EXPECT_FALSE(contains(first.out, "earlier runs")) << first.out;
  EXPECT_FALSE(contains(succeeded(run({"budget", "out/tiny"})).out, "earlier runs"));
  const std::string start = "adapter.start=" + (folder() / "out/tiny").string();
  const Outcome second = succeeded(simulate_plain({"--set", start}));
  EXPECT_EQ(lines_with(second.out, {"The model has epsilon", "including earlier runs"}), 1U)
      << second.out;
  const Outcome budget = succeeded(run({"budget", "out/tiny-2"}));
  EXPECT_TRUE(contains(budget.out, "higher than the one spent")) << budget.out;
  EXPECT_TRUE(contains(budget.out, "earlier runs could take")) << budget.out;
  EXPECT_FALSE(contains(budget.out, "crash")) << budget.out;
}

TEST_F(BudgetViewProgramTest, ARoundIsOnePointWhereSigmaFollowsASchedule) {
  const Words flags =
      overriding({"privacy.ledger=dataset", "privacy.budget=8", "privacy.noise_schedule=linear",
                  "privacy.final_noise_multiplier=2"});
  ASSERT_EQ(simulate_plain(flags).exit_code, 0);
  ASSERT_EQ(simulate_plain(flags).exit_code, 0);
  const Outcome outcome = succeeded(run({"budget", "out/tiny-2", "--ascii", "--width", "110"}));
  EXPECT_EQ(lines_with(outcome.out, {"tiny-2 from round 3"}), 3U) << outcome.out;
}

TEST_F(BudgetViewProgramTest, AnswersWhatIfs) {
  ASSERT_EQ(simulate_plain({"--set", "privacy.budget=30"}).exit_code, 0);
  const json document = printed_json(
      run({"budget", "out/tiny", "--json", "--target-epsilon", "20", "--sigma-for-rounds", "5"}));
  for (const json& hospital : document.at("what_if").at("hospitals")) {
    EXPECT_GT(hospital.at("rounds_that_fit"), 0);
    EXPECT_GT(hospital.at("sigma"), 0.0);
  }
  EXPECT_FALSE(document.contains("curves"));
  // The three hospitals spend alike, so they share one curve.
  EXPECT_EQ(printed_json(run({"budget", "out/tiny", "--json"})).at("curves").size(), 1U);
  // As many rounds as the target lets in, then its hospitals stand still: the count is the truth.
  const std::uint64_t rounds =
      document.at("what_if").at("hospitals").at(0).at("rounds_that_fit").get<std::uint64_t>();
  const Outcome all = succeeded(
      run({"budget", "--plan", "--json", "--sampling-rate",
           std::to_string(tiny_.config.privacy.sampling_rate), "--noise-multiplier",
           std::to_string(tiny_.config.privacy.noise_multiplier), "--delta",
           std::to_string(tiny_.config.privacy.delta), "--steps", std::to_string(4 + 2 * rounds)}));
  EXPECT_LE(json::parse(all.out).at("epsilon"), 20.0);
  const Outcome text = run({"budget", "out/tiny", "--target-epsilon", "20"});
  EXPECT_EQ(lines_with(text.out, {"more rounds of 2 steps", "keep epsilon to 20"}), 3U) << text.out;
  expect_refused(run({"budget", "out/tiny", "--target-epsilon", "-1"}), 2, {"--target-epsilon"});
  expect_refused(run({"budget", "out/tiny", "--sigma-for-rounds", "0"}), 2, {"--sigma-for-rounds"});
}

TEST_F(BudgetViewProgramTest, AnInfiniteBudgetHasNoSigma) {
  ASSERT_EQ(simulate_plain({"--set", "privacy.budget=inf"}).exit_code, 0);
  expect_refused(run({"budget", "out/tiny", "--sigma-for-rounds", "5"}), 2,
                 {"--sigma-for-rounds", "no budget"});
}

TEST_F(BudgetViewProgramTest, TheStatementSaysWhatIsClaimedAndAssumed) {
  ASSERT_EQ(simulate_plain().exit_code, 0);
  const Outcome outcome = succeeded(run({"budget", "out/tiny", "--statement"}));
  EXPECT_TRUE(contains_all(
      outcome.out, {"Privacy statement: run tiny", "one patient with all their notes", "add_remove",
                    "poisson_sampled_gaussian", "by RDP", "by PLD", "not amplified", "total delta",
                    "ledger head", "covered:", "assumed:", "two or more hospitals"}));
  EXPECT_FALSE(contains(outcome.out, "seeded"));
  const json document = printed_json(run({"budget", "out/tiny", "--statement", "--json"}));
  ASSERT_EQ(document.at("hospitals").size(), 3U);
  for (const json& hospital : document.at("hospitals")) {
    EXPECT_EQ(hospital.at("ledger_head").get<std::string>().size(), 64U);
    EXPECT_TRUE(contains(outcome.out, hospital.at("ledger_head").get<std::string>()));
    EXPECT_EQ(hospital.at("epsilon"), std::min(hospital.at("epsilon_rdp").get<double>(),
                                               hospital.at("epsilon_pld").get<double>()));
    EXPECT_EQ(hospital.at("steps").at(0).at("steps"), 4);
  }
}

TEST_F(BudgetViewProgramTest, WatchFollowsARunToItsEnd) {
  const test_support::VerboseOutput verbose;
  RunningProgram training{folder(),
                          {"simulate", "federation.toml", "--runs", "out", "--backend",
                           "plain-int8", "--set", "run.rounds=3"}};
  ASSERT_TRUE(training.wait_for_line("round 1/3"));
  std::filesystem::create_directories(folder() / "watcher");  // with an out.txt of its own
  RunningProgram watcher{folder() / "watcher",
                         {"budget", "../out/tiny", "--watch", "--width", "60"}};
  const Outcome watched = succeeded(watcher.wait());
  EXPECT_EQ(training.wait().exit_code, 0);
  EXPECT_TRUE(contains(watched.out, "the run has ended: finished")) << watched.out;
  // It may have drawn the last round while it was half done; what it drew last is whole.
  const auto last = watched.out.rfind("hospital    run ");
  ASSERT_NE(last, std::string::npos) << watched.out;
  const std::string drawn = watched.out.substr(last);
  EXPECT_EQ(lines_with(drawn, {"cardiology", " tiny ", " 3  0.15      1      2  "}), 1U) << drawn;
  expect_refused(run({"budget", "out/tiny", "--watch", "--json"}), 2, {"--watch"});
}

}  // namespace
}  // namespace hippocrypt::cli
