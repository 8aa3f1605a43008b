// A run keeps the settings that it began with. Defaults cannot change within a test, so a run
// begins with overrides, which are then struck from its record as if an earlier release had derived
// them.

#include "app/records/runs/begun_settings.hpp"

#include <stop_token>

#include "app/records/runs/invocation.hpp"
#include "federation/common/run_record.hpp"
#include "tests/app/study_fixture.hpp"
#include "tests/support/errors.hpp"

namespace hippocrypt::app {
namespace {

class BegunSettingsTest : public StudyTest {
 protected:
  using Start = Result<hippocrypt::Run> (*)(const Config&, const RunOptions&);

  /// Leaves a stopped run whose noise, rate and alpha are not those that its file gives today.
  void stop_with_other_defaults(Start start, bool is_of_release_0_6) {
    options_.runs = folder() / std::to_string(++runs_);
    options_.resume.clear();
    Words overrides = written_;
    overrides.append_range(
        Words{"privacy.noise_multiplier=0.7", "training.learning_rate=0.02", "adapter.alpha=3"});
    std::stop_source source;
    RunOptions stopping = options_;
    stopping.stop = source.get_token();
    stopping.on_event = [&source](const Event& event) {
      if (std::holds_alternative<events::Round>(event)) source.request_stop();
    };
    ASSERT_TRUE(fails_with(start(study(1, overrides), stopping), Errc::cancelled));
    json stored = json::parse(read_bytes(run() / "settings.json"));
    stored["federation"]["overrides"] = written_;
    if (is_of_release_0_6) stored.erase("derived");
    std::ofstream{run() / "settings.json"} << stored;
    options_.resume = "study";
  }
  std::filesystem::path run() const { return options_.runs / "study"; }

  Words written_{"run.rounds=40", "privacy.epsilon=8", "privacy.budget=inf"};
  int runs_ = 0;
};

TEST_F(BegunSettingsTest, ARunResumesWithThemAndRefusesAChangedFile) {
  for (const Start start : {&hippocrypt::simulate, &hippocrypt::train}) {
    for (const bool is_of_release_0_6 : {false, true}) {
      stop_with_other_defaults(start, is_of_release_0_6);
      const auto config = succeeded(config_of_run(run(), {}));
      EXPECT_EQ(config.training.learning_rate, 0.02);
      EXPECT_EQ(config.adapter.alpha, 3);

      Words changed = written_;
      changed.emplace_back("privacy.epsilon=4");
      const auto refused = start(study(1, changed), options_);
      ASSERT_FALSE(refused);
      EXPECT_THAT(refused.error().detail, HasSubstr("privacy.epsilon is 4, but was 8"));

      succeeded(start(study(1, written_), options_));
      const auto record = succeeded(federation::load_run_record(run()));
      EXPECT_EQ(record.rounds, 40U);
      EXPECT_EQ(record.noise_multiplier, 0.7);
    }
  }
}

TEST_F(BegunSettingsTest, TheyHaveTheNoiseOfAnEvaluation) {
  written_.emplace_back("evaluation.epsilon=2");
  stop_with_other_defaults(&hippocrypt::simulate, false);
  json stored = json::parse(read_bytes(run() / "settings.json"));
  ASSERT_EQ(stored["derived"].back()[0], federation::evaluation_noise_key);
  stored["derived"].back()[1] = "9.5";
  std::ofstream{run() / "settings.json"} << stored;
  EXPECT_EQ(succeeded(config_of_run(run(), {})).evaluation.noise_multiplier, 9.5);
}

TEST_F(BegunSettingsTest, AStoredFileLosesARetiredKeyThatANewOneIsRefusedFor) {
  const auto file = study(1).file();
  const Words old{"aggregation.strategy=fedadam", "aggregation.variant=flower"};
  EXPECT_TRUE(succeeded(WrittenSettings::read(file, old)).config());
  const auto refused = hippocrypt::simulate(succeeded(Config::load(file, old)), options_);
  ASSERT_FALSE(refused);
  EXPECT_THAT(refused.error().detail, HasSubstr("always follow Flower"));
}

TEST_F(BegunSettingsTest, AStoredFileLosesABlindHeadAndScaffold) {
  const Words old{"encryption.blind_head=true", "aggregation.strategy=scaffold",
                  "aggregation.learning_rate=2"};
  EXPECT_TRUE(succeeded(WrittenSettings::read(study(1).file(), old)).config());
}

}  // namespace
}  // namespace hippocrypt::app
