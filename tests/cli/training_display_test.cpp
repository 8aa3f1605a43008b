// What the terminal shows of a run: step, tokens a second and time left.

#include "cli/commands/training_display.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <sstream>

namespace hippocrypt::cli {
namespace {

class TrainingDisplayTest : public ::testing::Test {
 protected:
  using Kind = federation::WorkKind;

  /// Returns what is drawn for a report that comes at `seconds`.
  std::string at(double seconds, const federation::WorkReport& report) {
    now_ = seconds;
    out_.str("");
    display_.hear(report);
    return out_.str();
  }

  double now_ = 0;
  std::ostringstream out_;
  Progress progress_{out_, {ProgressStyle::bar, 80}};
  /// Two hospitals train for ten rounds, which the tests give five steps each.
  TrainingDisplay display_{progress_, 2, 10, [this] { return now_; }};
};

TEST_F(TrainingDisplayTest, TheFirstStepGivesSpeedAndTimeLeft) {
  EXPECT_THAT(at(100, {Kind::training, 0, 1, 0, 5, 0}), ::testing::HasSubstr("] step 0/100"));
  EXPECT_EQ(at(110, {Kind::training, 0, 1, 1, 5, 4000}),
            "\rround 1/10 [>                       ] step 1/100, 400 tokens/s, 16 m 30 s left\r");
  EXPECT_THAT(at(110, {Kind::training, 1, 1, 1, 5, 2000}),
              ::testing::HasSubstr("step 2/100, 600 tokens/s, 8 m 10 s left"));
}

TEST_F(TrainingDisplayTest, StepsOfAnEarlierProcessDoNotCountAsSpeed) {
  at(0, {Kind::training, 0, 10, 0, 5, 0});
  EXPECT_THAT(at(10, {Kind::training, 0, 10, 4, 5, 1000}),
              ::testing::HasSubstr("step 94/100, 100 tokens/s, 60 s left"));
}

TEST_F(TrainingDisplayTest, AnEvaluationWithNoiseDoesNotCountAsTheTimeOfSteps) {
  at(0, {Kind::training, 0, 1, 0, 5, 0});
  at(1, {Kind::training, 0, 1, 1, 5, 100});
  at(1, {Kind::scoring, 0, 0, 1, 20});
  at(400, {Kind::scoring, 0, 0, 20, 20});
  at(400, {Kind::training, 1, 1, 0, 5, 0});
  EXPECT_THAT(at(401, {Kind::training, 1, 1, 1, 5, 100}),
              ::testing::HasSubstr("step 2/100, 100 tokens/s, 98 s left"));
}

TEST_F(TrainingDisplayTest, TheForecastCoversTheLoraRoundsFromTheStart) {
  // Five steps each take half of 1,000 tokens, at twice the 10 ms that a token's features take.
  TrainingDisplay display{progress_, 1, 10, [this] { return now_; }, {6, 5, 0.5, 1e9, 2}};
  const auto left = [&](double seconds, const federation::WorkReport& report) {
    now_ = seconds;
    out_.str("");
    display.hear(report);
    return out_.str();
  };
  left(0, {Kind::features, 0, 0, 0, 2, 0});
  EXPECT_THAT(left(5, {Kind::features, 0, 0, 1, 2, 500}), ::testing::HasSubstr(" 55 s left"));
  left(10, {Kind::features, 0, 0, 2, 2, 500});
  left(10, {Kind::training, 0, 1, 0, 1, 0});
  EXPECT_THAT(left(11, {Kind::training, 0, 1, 1, 1, 500}), ::testing::HasSubstr(" 54 s left"));
  left(15, {Kind::training, 0, 6, 0, 1, 0});
  EXPECT_THAT(left(27, {Kind::training, 0, 6, 1, 1, 500}), ::testing::HasSubstr(" 48 s left"));
}

TEST_F(TrainingDisplayTest, AHospitalThatIsBehindDoesNotTurnTheLineBack) {
  at(0, {Kind::training, 0, 2, 0, 5, 0});
  EXPECT_EQ(at(1, {Kind::training, 1, 1, 3, 5, 10}), "");
  EXPECT_EQ(at(2, {Kind::loss_before, 1, 0, 10, 20, 10}), "");
  EXPECT_THAT(at(3, {Kind::training, 0, 2, 1, 5, 10}), ::testing::HasSubstr("step 11/100"));
}

TEST_F(TrainingDisplayTest, AnEvaluationCountsHospitalsThatHaveNotBegun) {
  at(0, {Kind::loss_before, 0, 0, 0, 1000, 0});
  EXPECT_THAT(at(2, {Kind::loss_before, 0, 0, 500, 1000, 500}),
              ::testing::HasSubstr("25 %, 250 tokens/s, 6 s left"));
  EXPECT_THAT(at(4, {Kind::loss_before, 0, 0, 1000, 1000, 500}),
              ::testing::HasSubstr("waiting for the first round"));
}

TEST_F(TrainingDisplayTest, TheLineComesBackBelowTheSummaryOfARound) {
  at(0, {Kind::training, 0, 2, 0, 5, 0});
  progress_.begin("round 1/10", 10);
  out_.str("");
  progress_.end("2 contributed");
  EXPECT_THAT(out_.str(), ::testing::HasSubstr("round 1/10: 2 contributed\n\rround 2/10 ["));
}

TEST(ProgressState, OnANarrowTerminalTheBarGivesWayToTheFigures) {
  std::ostringstream out;
  Progress progress{out, {ProgressStyle::bar, 30}};
  progress.show({"round", 0.5, "9 s left"});
  EXPECT_EQ(out.str(), "\rround [======>     ] 9 s left\r");
}

}  // namespace
}  // namespace hippocrypt::cli
