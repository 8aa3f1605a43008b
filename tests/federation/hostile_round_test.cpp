// What an aggregator's choice of round, adapter and moment can make a hospital show.

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <cmath>
#include <thread>

#include "base/notice_texts.hpp"
#include "tests/federation/training_fixture.hpp"
#include "tests/support/errors.hpp"

namespace hippocrypt::federation {
namespace hostile_round_test {

using testing::HasSubstr;

class HostileRoundTest : public TrainingTest {
 protected:
  std::unique_ptr<Hospital> start() {
    tiny_.config.encryption.oracle = OracleKind::plain_int8;
    auto options = hospital_options(tiny_, 0, "hospital", "run");
    options.interrupt = &interrupt_;
    options.resources.on_work = [this](const WorkReport&) { ++work_reports_; };
    auto hospital = Hospital::create(options, nullptr).value();
    EXPECT_TRUE(hospital->measure_start());
    work_reports_ = 0;
    return hospital;
  }
  template <class Work>
  static Seconds time_of(const Work& work) {
    const auto began = std::chrono::steady_clock::now();
    work();
    return std::chrono::steady_clock::now() - began;
  }

  std::atomic<bool> interrupt_{false};
  int work_reports_ = 0;
};

TEST_F(HostileRoundTest, ARoundThatTheRunDoesNotHaveIsRefused) {
  const auto hospital = start();
  const std::vector<float>& values = hospital->site().start_values();
  const std::uint32_t last = tiny_.config.run.rounds;
  for (const std::uint32_t round : {0U, last + 1, 0xffffffffU}) {
    EXPECT_THAT(hospital->train({round, 1, values}, never_stops, ignore_step).reason,
                HasSubstr("run.rounds is"));
    EXPECT_FALSE(hospital->measure({round, 1, values}));
  }
  EXPECT_TRUE(hospital->site().ledger().rows().empty());
  EXPECT_EQ(hospital->train({last, 1, values}, never_stops, ignore_step).status,
            UpdateStatus::contributed);
}

TEST_F(HostileRoundTest, AnAdapterAboveTheBoundTouchesNoNote) {
  const auto hospital = start();
  std::vector<float> values = hospital->site().start_values();
  for (const float bad : {-1.1F * max_adapter_value, INFINITY, NAN}) {
    values.back() = bad;
    EXPECT_THAT(hospital->train({1, 1, values}, never_stops, ignore_step).reason,
                HasSubstr("is refused"));
    EXPECT_TRUE(fails_with(hospital->measure({2, 1, values}), Errc::out_of_range));
    EXPECT_THAT(hospital->finish({values}).failure, HasSubstr("is refused"));
  }
  EXPECT_EQ(work_reports_, 0);
  EXPECT_TRUE(hospital->site().ledger().rows().empty());
  values.back() = max_adapter_value;
  EXPECT_EQ(hospital->train({1, 1, values}, never_stops, ignore_step).status,
            UpdateStatus::contributed);
}

TEST_F(HostileRoundTest, AFinalAdapterThatOverflowsIsNoFailure) {
  tiny_.config.adapter.alpha = 1e20;
  const auto hospital = start();
  const Report report = hospital->finish({std::vector<float>(hospital->adapter_size(), 1e6F)});
  EXPECT_EQ(report.failure, "");
  EXPECT_TRUE(std::isnan(report.loss_after));
  EXPECT_THAT(texts_of(hospital->take_warnings()),
              testing::ElementsAre(HasSubstr("held-out notes")));
}

TEST_F(HostileRoundTest, APaddedRoundThatMustMissItsDeadlineIsNotPaidFor) {
  tiny_.config.encryption.oracle = OracleKind::plain_int8;
  tiny_.config.privacy.constant_time = true;
  tiny_.config.rounds.deadline_s = 0.01;
  const auto hospital =
      Hospital::create(hospital_options(tiny_, 0, "hospital", "run"), nullptr).value();
  EXPECT_THAT(hospital->measure_start().error().detail, HasSubstr("raise the deadline"));
  EXPECT_TRUE(hospital->site().ledger().rows().empty());
}

TEST_F(HostileRoundTest, OnlyTheUserEndsTheWaitOfAStep) {
  tiny_.config.privacy.constant_time = true;
  const auto hospital = start();
  const RoundStart round{1, 1, hospital->site().start_values()};
  std::atomic<bool> stop{false};
  EXPECT_GE(time_of([&] { hospital->train(round, stop, [&](const auto&) { stop = true; }); }),
            hospital->step_time());
  // The last step is in the journal by now, but its round is not answered before its time.
  const auto interrupt = [this](const StepReport& report) {
    interrupt_ = report.step == tiny_.config.run.steps_per_round;
  };
  EXPECT_EQ(hospital->train(round, never_stops, interrupt).status, UpdateStatus::failed);
  interrupt_ = false;
  EXPECT_EQ(hospital->train(round, never_stops, ignore_step).status, UpdateStatus::contributed);
  EXPECT_EQ(hospital->site().ledger().rows().size(), tiny_.config.run.steps_per_round);
  EXPECT_GE(time_of([&] { hospital->finish({round.values}); }), hospital->step_time());
}

TEST_F(HostileRoundTest, WorkThatTakesTooLongEndsAtAMultipleOfItsTimeWithAWarning) {
  ConstantTime time{Seconds{0.02}, interrupt_};
  ASSERT_TRUE(time.wait_after(0.9 * time.step_time()));
  EXPECT_EQ(time.take_warning(), "");
  EXPECT_GE(time_of([&] { EXPECT_TRUE(time.wait_after(1.25 * time.step_time())); }),
            0.74 * time.step_time());
  EXPECT_THAT(time.take_warning(), HasSubstr("took longer than privacy.constant_time allows"));
  EXPECT_EQ(time.take_warning(), "");
}

TEST_F(HostileRoundTest, AnInterruptEndsAWaitThatHasBegun) {
  ConstantTime time{Seconds{3600}, interrupt_};
  const std::jthread user{[this] {
    std::this_thread::sleep_for(std::chrono::milliseconds{20});
    interrupt_ = true;
  }};
  EXPECT_TRUE(fails_with(time.wait_after(Seconds{}), Errc::cancelled));
}

TEST_F(HostileRoundTest, PaddingDoesNotComeFromTheHiddenStatesOfPatients) {
  const TokenSequence note{{1, 2, 3}, {false, true, true}};
  const auto not_a_number = [](const HiddenStates::Sequences&) -> Result<Matrix> {
    Matrix states{4, 3};
    std::ranges::fill(states.values(), NAN);
    return states;
  };
  auto states = HiddenStates::compute({tiny_.folder() / "one.states", {}, 1, 4, {&note}},
                                      {8, 0, not_a_number})
                    .value();
  model::Batch batch;
  batch.tokens.resize(10);
  ASSERT_TRUE(states.fill(batch, {&note}));
  for (std::size_t t = 0; t < 10; ++t) EXPECT_EQ(std::isnan(batch.inputs(2, t)), t < 3) << t;
}

}  // namespace hostile_round_test
}  // namespace hippocrypt::federation
