#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <cmath>

#include "privacy/accounting/running_loss.hpp"
#include "privacy/statement/figures.hpp"
#include "privacy/statement/public_curve.hpp"
#include "privacy/statement/release.hpp"

namespace hippocrypt::privacy::statement_test {
namespace {

using testing::ElementsAre;
using testing::Field;

StatedRun ten_steps_at(const std::string& hospital, double delta = 1e-5) {
  return {"run",
          "patient",
          "dataset",
          0.2,
          2,
          delta,
          {},
          {{hospital}},
          RunBound{0.2, {{2.0, 10}}, delta, delta / 100}};
}

StatedRun released_run(const std::string& hospital, double planned, double spent,
                       std::uint64_t earlier_steps) {
  return {"old", "patient", "dataset", 0.2,
          2,     1e-5,      planned,   {{hospital, spent, 1e-5, "add_remove", 10, earlier_steps}}};
}

double cost_of(std::uint64_t steps, double delta = 1e-5) {
  const SampledGaussian event{0.2, 2, steps};
  return pld_epsilon({&event, 1}, delta).value();
}

double epsilon_of(std::vector<StatedRun> runs) {
  return state_model({std::move(runs)}).epsilon.value_or(-1);
}

TEST(StatementTest, APatientAtTwoHospitalsSharesOneNoise) {
  StatedRun run = ten_steps_at("a");
  run.bound = RunBound{.sampling_rate = 0.25, .training = {{1.06, 24}}, .sharing = {18, 2}};
  run.hospitals = {{.name = "a", .accounts_overlap = true},
                   {.name = "b", .accounts_overlap = true}};
  const Statement statement = state_model({{run}});
  // By dp-accounting, one hospital costs 7.98, and a patient who is sampled at both loses 18.73.
  // The stated bound is its figure for 48 steps with half the variance.
  EXPECT_NEAR(statement.epsilon.value_or(0), 20.646, 1e-3);
  EXPECT_GT(statement.collusion.value_or(Collusion{}).epsilon, 150);
  EXPECT_THAT(statement.reservations,
              testing::Contains(Field(&Clause::code, "overlap_shares_noise")));
}

TEST(StatementTest, FiguresAreRoundedUpAndExactOnesStay) {
  EXPECT_EQ(epsilon_text(7.70001), "7.7001");
  EXPECT_EQ(epsilon_text(1e-12, 2), "0.01");
  EXPECT_EQ(epsilon_text(HUGE_VAL), "infinite");
  for (int i = 0; i < 2000; ++i) ASSERT_EQ(std::stod(epsilon_text(i / 100.0)), i / 100.0);
  EXPECT_EQ(delta_text(1e-5), "1e-05");
  EXPECT_EQ(delta_text(1.00501e-5), "1.006e-05");
  EXPECT_EQ(delta_text(0), "0");
}

TEST(StatementTest, RunsComposeWithoutLedgersWhateverTheHospitalsAreCalled) {
  const ModelHistory history{{ten_steps_at("pilot", 1e-6), ten_steps_at("st-anna")}};
  const Statement statement = state_model(history);
  EXPECT_EQ(statement.status, StatementStatus::confirmed);
  EXPECT_NEAR(statement.epsilon.value_or(0), cost_of(20, 1e-6), 1e-9);
  EXPECT_DOUBLE_EQ(statement.delta, 1.11e-6);
  EXPECT_EQ(losses_by_hospital(history, statement).at("st-anna").epsilon, cost_of(10));
}

TEST(StatementTest, AResultInheritsFromEveryModelThatItDependsOn) {
  ModelHistory history{{ten_steps_at("a")}};
  history.depend_on({{ten_steps_at("a"), ten_steps_at("b")}, false, {"textbook"}});
  EXPECT_NEAR(state_model(history).epsilon.value_or(0), cost_of(30), 1e-9);
  EXPECT_THAT(history.public_runs, ElementsAre("textbook"));
  history.depend_on({{}, true});
  EXPECT_FALSE(state_model(history).epsilon);
}

TEST(StatementTest, ALedgerOnlyRaisesTheFigureAndALocalOneShowsNowhere) {
  StatedRun run = ten_steps_at("a");
  run.hospitals[0].epsilon = 0.1;
  EXPECT_EQ(epsilon_of({run}), cost_of(10));
  run.hospitals[0] = {"a", 9.0, 1e-4, "replace_one"};
  EXPECT_EQ(epsilon_of({run}), 9);
  run.hospitals[0].is_local = true;
  const ModelHistory own{{run}}, central{{ten_steps_at("a")}};
  const Statement statement = state_model(own);
  EXPECT_EQ(headline(statement), headline(state_model(central)));
  EXPECT_EQ(statement.relation, "add_remove");
  EXPECT_EQ(model_passage(statement, own).table, model_passage(statement, central).table);
}

TEST(StatementTest, RunsOfEarlierReleasesAddUpUnlessOneAccountCountsBoth) {
  EXPECT_EQ(epsilon_of({released_run("a", 3, 3, 0), released_run("a", 3, 4, 10)}), 4);
  EXPECT_EQ(epsilon_of({released_run("a", 3, 3, 0), released_run("b", 3, 3, 0)}), 6);
  EXPECT_EQ(epsilon_of({released_run("a", 8, 3, 0), released_run("a", 3, 4, 10)}), 12)
      << "the first run stopped early";
  EXPECT_EQ(epsilon_of({released_run("a", 3, 3, 0), ten_steps_at("a")}), 3 + cost_of(10));
  StatedRun joined = released_run("a", 3, 3, 0);
  joined.hospitals.push_back({"b"});
  const auto losses = losses_by_hospital({{joined}, true}, {});
  EXPECT_EQ(losses.at("a").epsilon, 3);
  EXPECT_FALSE(losses.at("b").epsilon);
}

TEST(StatementTest, AMissingFigureHasItsReason) {
  const auto expect_none = [](const ModelHistory& history, const char* code) {
    const Statement statement = state_model(history);
    EXPECT_FALSE(statement.epsilon) << code;
    EXPECT_NE(statement.status, StatementStatus::confirmed) << code;
    EXPECT_THAT(statement.reservations, ElementsAre(Field(&Clause::code, code)));
  };
  const StatedRun run = ten_steps_at("a");
  StatedRun by_note = run, exact = run, unbounded = run, exposed = run;
  by_note.unit = "note";
  exact.noise_multiplier = 0;
  unbounded.bound.reset();
  exposed.hospitals[0].notes_declared_public = true;
  EXPECT_TRUE(state_model({{exposed}, false, {"on-other-notes"}}).epsilon);
  exposed.hospitals[0].starts_from_notes = true;
  EXPECT_FALSE(losses_by_hospital({{exposed}}, {}).at("a").epsilon);
  expect_none({{run}, true}, "unknown_origin");
  expect_none({{by_note, run}}, "mixed_units");
  expect_none({{exact, run}}, "no_noise");
  expect_none({{unbounded, run}}, "unknown_epsilon");
  expect_none({{exposed}, false, {"warm"}}, "notes_declared_public");
}

TEST(StatementTest, HospitalsWithTheSameNotesCountTwice) {
  StatedRun run = ten_steps_at("a");
  run.hospitals = {{.name = "a", .accounts_overlap = true},
                   {.name = "b", .accounts_overlap = true}};
  const Statement statement = state_model({{run}});
  EXPECT_NEAR(statement.epsilon.value_or(0), cost_of(20), 1e-9);
  EXPECT_EQ(statement.status, StatementStatus::unconfirmed);
}

TEST(StatementTest, PublishedScoresCountAndSurviveAMerge) {
  StatedRun scores = ten_steps_at("a");
  scores.bound = RunBound{.evaluation_noise = 2, .evaluations = 1};
  ModelHistory base{{ten_steps_at("a")}};
  base.add(scores);
  EXPECT_GT(state_model(base).epsilon, cost_of(10) + 0.1);
  ModelHistory adapter = base;
  adapter.add(ten_steps_at("b"));
  base.append(adapter);
  EXPECT_EQ(base.runs.size(), 2U);
  EXPECT_EQ(base.evaluations.size(), 1U);
}

TEST(StatementTest, TheHistoryAloneDecidesWhetherAModelMayLeave) {
  ModelHistory history{{ten_steps_at("a"), ten_steps_at("b")}};
  EXPECT_EQ(release_of(state_model(history)), Release::yes);
  history.runs.front().ledger = "run";
  EXPECT_EQ(release_of(state_model(history)), Release::if_synthetic);
  for (StatedRun& run : history.runs) run.unit = "note";
  EXPECT_EQ(release_of(state_model(history)), Release::after_review);
  EXPECT_THAT(release_passage(state_model(history)).items,
              ElementsAre(clause("own_ledger").sentence(), clause("unit_is_note").sentence()));
  history.progress = RunProgress::unfinished;
  EXPECT_EQ(release_of(state_model(history)), Release::no_model);
  history.runs.back().noise_multiplier = 0;
  EXPECT_EQ(release_of(state_model(history)), Release::no);
}

TEST(StatementTest, ThePublicCurveCountsOnlyTheRoundsThatWereHeld) {
  const auto curve = public_curve(ten_steps_at("a"), 3, 2);
  ASSERT_THAT(curve, ElementsAre(Field(&RoundEpsilon::round, 1), Field(&RoundEpsilon::round, 2),
                                 Field(&RoundEpsilon::round, 3)));
  for (const auto& [round, epsilon] : curve) EXPECT_NEAR(epsilon, cost_of(2UL * round), 2e-5);
  EXPECT_TRUE(public_curve(ten_steps_at("a"), 0, 2).empty());
}

}  // namespace
}  // namespace hippocrypt::privacy::statement_test
