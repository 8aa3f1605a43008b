// What `train` shares with the hospitals of a federation: [evaluation] and privacy.constant_time.

#include "app/api/resolve_config.hpp"
#include "app/training/train_run.hpp"
#include "federation/adapter/adapter_statement.hpp"
#include "federation/evaluation/evaluation_file.hpp"
#include "privacy/ledger/ledger.hpp"
#include "tests/app/study_fixture.hpp"

namespace hippocrypt::app {
namespace {

class TrainEvaluationTest : public StudyTest {
 protected:
  /// Returns each charge as "s" for a step or "e" for an evaluation, with its round.
  static std::string charges(const std::filesystem::path& run) {
    const auto ledger =
        succeeded(privacy::Ledger::open_to_read(run / "hospitals/cardiology/ledger.sqlite"));
    std::string text;
    for (const auto& row : ledger.rows())
      text += fmt::format("{}{} ", is_evaluation(row.entry) ? 'e' : 's', row.entry.round);
    return text;
  }
  static federation::EvaluationHistory history(const std::filesystem::path& run) {
    return succeeded(federation::load_evaluation(run / "adapter"))
        .value_or(federation::EvaluationResult{})
        .history;
  }
  static std::string weights(const std::filesystem::path& run) {
    return read_bytes(run / "adapter/adapter_model.safetensors");
  }

  /// Returns the events of rounds that have been heard, and forgets all events.
  std::string take_rounds() {
    std::string text;
    for (const auto& part : all_of<events::Hospital>(heard_))
      text +=
          fmt::format("{} {} in {}, step {}; ", part.hospital, part.status, part.round, part.steps);
    for (const auto& round : all_of<events::Round>(heard_))
      text += fmt::format("{} {} with {}; ", round.round, round.outcome, round.contributed.size());
    for (const auto& end : all_of<events::RunEnd>(heard_))
      text += fmt::format("{} after {}, {} failing", end.status, end.rounds, end.failing.size());
    heard_.clear();
    return text;
  }

  /// Trains until the step of `round`, and makes the next run resume from there.
  void stop_in(std::uint32_t round, const Config& config) {
    std::stop_source stop;
    RunOptions stopping = options_;
    stopping.stop = stop.get_token();
    stopping.on_event = [&](const Event& event) {
      heard_.push_back(event);
      const auto* step = std::get_if<events::Step>(&event);
      if (step != nullptr && step->round == round) stop.request_stop();
    };
    EXPECT_THAT(train(config, stopping).error().detail, HasSubstr("a checkpoint is kept"));
    options_.resume = "study";
  }

  /// Returns the options of a run whose scores have little noise, and are best after round 2.
  TrainOptions best_after_round_two(const Words& overrides) {
    Words settings{"run.rounds=8", "evaluation.epsilon=2", "evaluation.every=1"};
    settings.append_range(overrides);
    TrainOptions options;
    options.runs = options_.runs;
    options.config = succeeded(resolve_config(study(1, settings))).config;
    options.config.evaluation.noise_multiplier = 0.05;
    options.resources.scorer = [this](auto&&, auto&&, const auto& units, auto&&...) {
      const float loss = 1 + 4 * std::abs(scored_rounds_++ - 2);
      return federation::UnitCounts(units.size(), {loss, 10 - loss});
    };
    return options;
  }

  float scored_rounds_ = 0;
  const Words scored_{"run.rounds=3", "evaluation.epsilon=2", "evaluation.every=1"};
  const std::string all_charges_ = "s1 e1 s2 e2 s3 e3 e4 ";
};

TEST_F(TrainEvaluationTest, IsChargedLikeAFederationOfOne) {
  const auto trained = succeeded(train(study(1, scored_), options_));
  const std::string rounds = take_rounds();
  const auto simulated = succeeded(hippocrypt::simulate(study(1, scored_), options_));
  EXPECT_THAT(rounds, testing::EndsWith("3 closed with 1; finished after 3, 0 failing"));
  EXPECT_EQ(take_rounds(), rounds);
  EXPECT_FALSE(
      succeeded(federation::read_statement(trained.folder() / "adapter")).has_unknown_origin);
  EXPECT_EQ(charges(trained.folder()), all_charges_);
  EXPECT_EQ(charges(simulated.folder()), all_charges_);
  EXPECT_EQ(history(trained.folder()).rounds.size(), 4U);
  EXPECT_EQ(succeeded(trained.hospitals())[0].epsilon, succeeded(simulated.hospitals())[0].epsilon);
}

TEST_F(TrainEvaluationTest, ResumesWithoutASecondCharge) {
  for (const std::uint32_t round : {1U, 2U, 3U}) stop_in(round, study(1, scored_));
  EXPECT_THAT(take_rounds(), testing::EndsWith("interrupted after 3, 0 failing"));
  EXPECT_THAT(train(study(1, {"run.rounds=3"}), options_).error().detail,
              HasSubstr("evaluation.epsilon"));
  const std::string file = "runs/study/checkpoints/evaluations.state", state = read(file);
  write(file, state.substr(1));
  EXPECT_THAT(train(study(1, scored_), options_).error().detail, HasSubstr("is damaged"));
  write(file, state);
  const auto run = succeeded(train(study(1, scored_), options_)).folder();
  EXPECT_EQ(charges(run), all_charges_);
  EXPECT_EQ(history(run).rounds.size(), 4U);

  // A process that is killed before it writes the adapter has paid for the last evaluation.
  std::filesystem::remove(run / "adapter/adapter_model.safetensors");
  succeeded(train(study(1, scored_), options_));
  EXPECT_EQ(charges(run), all_charges_);
}

TEST_F(TrainEvaluationTest, ARunThatBeganWithoutItCannotResumeWithIt) {
  stop_in(1, study(1, {"run.rounds=3"}));
  EXPECT_EQ(train(study(1, scored_), options_).error().code, Errc::mismatch);
  EXPECT_EQ(charges(options_.runs / "study"), "s1 ");
}

TEST_F(TrainEvaluationTest, StopsWithoutPatienceAndKeepsTheBestAdapter) {
  const auto run = succeeded(train_hospital(
      best_after_round_two({"privacy.noise_multiplier=0", "evaluation.patience=1"})));
  EXPECT_EQ(run.record.status, federation::RunStatus::finished);
  EXPECT_EQ(run.record.rounds, 4U);
  EXPECT_EQ(history(run.run_folder).kept_round, 2U);
  const auto two_rounds = succeeded(train(study(1, {"privacy.noise_multiplier=0"}), options_));
  EXPECT_EQ(weights(run.run_folder), weights(two_rounds.folder()));
}

TEST_F(TrainEvaluationTest, ARunThatStopsOnItsScoresPaysForItsWholePlanOnce) {
  TrainOptions options = best_after_round_two({"run.rounds=6", "privacy.noise_multiplier=1",
                                               "privacy.budget=inf", "evaluation.patience=1"});
  const auto run = succeeded(train_hospital(options));
  const std::string whole_plan = "s1 e1 s2 e2 s3 e3 s4 e4 s5 s6 e5 e6 e7 ";
  EXPECT_EQ(run.record.rounds, 4U);
  EXPECT_EQ(charges(run.run_folder), whole_plan);

  // This is what a process leaves that is killed before it writes the adapter.
  std::filesystem::remove(run.run_folder / "adapter/adapter_model.safetensors");
  options.resume = run.run_folder;
  EXPECT_EQ(succeeded(train_hospital(options)).record.rounds, 4U);
  EXPECT_EQ(charges(run.run_folder), whole_plan);
}

TEST_F(TrainEvaluationTest, ARunWhoseBudgetEndsDeliversItsBestAdapter) {
  const auto stopped = train_hospital(best_after_round_two(
      {"privacy.sampling_rate=1", "privacy.noise_multiplier=0.05", "privacy.budget=1080"}));
  ASSERT_FALSE(stopped);
  EXPECT_THAT(stopped.error().detail, HasSubstr("stopped after step 4 of 8"));
  EXPECT_THAT(stopped.error().detail, HasSubstr("the adapter so far is in"));
  EXPECT_EQ(history(options_.runs / "study").kept_round, 2U);
}

TEST_F(TrainEvaluationTest, AWithdrawalBeforeAChargeIsWrittenPreventsItsStep) {
  std::atomic<bool> stop = false;
  bool has_withdrawn = false;
  int sums = 0;
  TrainOptions options;
  options.runs = options_.runs;
  options.config = succeeded(resolve_config(study(1))).config;
  options.stop = &stop;
  options.on_stage = [&](privacy::LotStage stage) {
    has_withdrawn |= stage == privacy::LotStage::planned && sums == 1;
    if (stage == privacy::LotStage::summed) ++sums;
  };
  options.resources.before_step = [&](const std::atomic<bool>&) {
    stop = has_withdrawn;
    return !has_withdrawn;
  };
  EXPECT_EQ(train_hospital(options).error().code, Errc::cancelled);
  EXPECT_EQ(sums, 1);
  options_.resume = "study";
  EXPECT_EQ(charges(succeeded(train(study(1), options_)).folder()), "s1 s2 s2 ");
}

TEST_F(TrainEvaluationTest, AWithdrawalDuringTheScoringPreventsItsCharge) {
  std::atomic<bool> stop = false;
  bool has_withdrawn = false;
  TrainOptions options;
  options.runs = options_.runs;
  options.config = succeeded(resolve_config(study(1, scored_))).config;
  options.stop = &stop;
  options.resources.scorer = [&has_withdrawn](auto&&, auto&&, const auto& units, auto&&...) {
    has_withdrawn = true;
    return federation::UnitCounts(units.size(), {1.0F, 9.0F});
  };
  options.resources.before_step = [&](const std::atomic<bool>&) {
    stop = has_withdrawn;
    return !has_withdrawn;
  };
  EXPECT_EQ(train_hospital(options).error().code, Errc::cancelled);
  EXPECT_EQ(charges(options.runs / "study"), "s1 ");
}

TEST_F(TrainEvaluationTest, ConstantTimeDelaysStepsAndChangesNoResult) {
  Words settings{"run.rounds=1", "run.steps_per_round=6", "privacy.noise_multiplier=0"};
  const auto plain = succeeded(train(study(1, settings), options_));
  settings.emplace_back("privacy.constant_time=true");
  const auto timed = succeeded(train(study(1, settings), options_));
  EXPECT_EQ(weights(timed.folder()), weights(plain.folder()));
  EXPECT_THAT(all_of<events::Note>(heard_),
              testing::Contains(testing::Field(&events::Note::code, "constant_time")));
  EXPECT_GE(all_of<events::Round>(heard_).back().seconds, 5 * 0.02) << "a step gets at least 20 ms";
}

}  // namespace
}  // namespace hippocrypt::app
