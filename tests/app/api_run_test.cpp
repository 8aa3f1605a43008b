// Starting, stopping and reading runs through the public API.

#include <chrono>
#include <future>
#include <stop_token>
#include <thread>

#include "app/common/stop_request.hpp"
#include "app/compare/results.hpp"
#include "hippocrypt/plan.hpp"
#include "tests/app/study_fixture.hpp"
#include "tests/support/errors.hpp"

namespace hippocrypt::app {
namespace {

using StartFunction = Result<hippocrypt::Run> (*)(const Config&, const RunOptions&);

class RunApiTest : public StudyTest {
 protected:
  using State = hippocrypt::Run::State;
  static constexpr StartFunction local_starts[] = {&hippocrypt::simulate, &hippocrypt::train};

  static std::size_t noise_warnings(const std::vector<Event>& events) {
    std::size_t count = 0;
    for (const auto& warning : all_of<events::Warning>(events)) {
      if (warning.text.starts_with("privacy.noise_multiplier is 0")) ++count;
    }
    return count;
  }
  /// Points the options at a new folder of runs.
  void start_over(const std::string& runs) {
    options_.runs = folder() / runs;
    options_.resume.clear();
    heard_.clear();
  }
};

TEST_F(RunApiTest, ARunTellsItsEventsBudgetsAndReport) {
  const Config config = study(2, {"privacy.budget=50"});
  const Plan forecast = succeeded(hippocrypt::plan(config, {.calibrate = false}));
  const auto run = succeeded(hippocrypt::simulate(config, options_));
  EXPECT_EQ(succeeded(run.status()), State::finished);
  EXPECT_TRUE(std::filesystem::exists(succeeded(run.adapter()) / "adapter_config.json"));
  const auto stored = succeeded(run.events());
  EXPECT_EQ(std::get<events::RunStart>(stored.front()).relation, "add_remove");
  EXPECT_EQ(std::get<events::RunEnd>(stored.back()).status, "finished");
  EXPECT_EQ(all_of<events::Round>(stored).size(), 2U);
  EXPECT_EQ(all_of<events::Step>(heard_).size(), 4U);

  const auto rounds = succeeded(run.budget());
  const auto hospitals = succeeded(run.hospitals());
  ASSERT_EQ(rounds.size(), 4U);
  EXPECT_EQ(rounds[3].hospital, "oncology");
  EXPECT_EQ(rounds[3].round, 2U);
  EXPECT_EQ(rounds[3].budget, 50);
  EXPECT_LT(rounds[2].epsilon, rounds[3].epsilon);
  EXPECT_NEAR(rounds[3].epsilon, hospitals.at(1).epsilon, 1e-6);
  EXPECT_NEAR(forecast.hospitals.at(1).epsilon_after, hospitals.at(1).epsilon, 1e-6);

  EXPECT_THAT(succeeded(run.report()), HasSubstr("Every hospital took part in every round."));
  EXPECT_THAT(succeeded(run.report({.shareable = true})), Not(HasSubstr("took part in every")));
  EXPECT_EQ(json::parse(succeeded(run.json()))["hospitals"][1]["name"], "oncology");
}

TEST_F(RunApiTest, TheStopTokenInterruptsARunThatThenResumes) {
  const Config config = study(1, {"run.rounds=60", "privacy.noise_multiplier=0"});
  for (const StartFunction start : local_starts) {
    start_over(start == local_starts[0] ? "simulated" : "trained");
    std::stop_source source;
    RunOptions stopping = options_;
    stopping.stop = source.get_token();
    stopping.on_event = [&source](const Event& event) {
      if (std::holds_alternative<events::Round>(event)) source.request_stop();
    };
    EXPECT_TRUE(fails_with(start(config, stopping), Errc::cancelled));
    const auto stopped = succeeded(hippocrypt::Run::open(options_.runs / "study"));
    EXPECT_EQ(succeeded(stopped.status()), State::interrupted);
    EXPECT_TRUE(fails_with(stopped.adapter(), Errc::not_found));

    options_.resume = "study";
    const auto resumed = succeeded(start(succeeded(stopped.config()), options_));
    EXPECT_EQ(resumed.folder(), stopped.folder());
    EXPECT_EQ(succeeded(resumed.status()), State::finished);
    EXPECT_GT(all_of<events::RunStart>(heard_).at(0).first_round, 1U);
    const json warnings = json::parse(succeeded(resumed.json()))["warnings"];
    EXPECT_EQ(std::set<std::string>(warnings.begin(), warnings.end()).size(), warnings.size());
  }
}

TEST_F(RunApiTest, AStopRequestEndsOnlyItsOwnOfTwoRunsInOneProcess) {
  const Config config = study(1, {"privacy.noise_multiplier=0"});
  Config endless = config;
  ASSERT_TRUE(endless.set("run.rounds", 20'000));
  std::promise<void> has_begun;
  RunOptions other{.runs = folder() / "other"};
  other.on_event = [&has_begun](const Event& event) {
    if (std::holds_alternative<events::RunStart>(event)) has_begun.set_value();
    std::this_thread::sleep_for(std::chrono::milliseconds{5});
  };
  auto background =
      std::async(std::launch::async, [&] { return hippocrypt::train(endless, other); });
  ASSERT_EQ(has_begun.get_future().wait_for(std::chrono::seconds{60}), std::future_status::ready);
  options_.on_event = [&](const Event& event) {
    if (!std::holds_alternative<events::RunStart>(event)) return;
    EXPECT_TRUE(request_stop(folder() / "other/study"));
    background.wait();
  };
  const auto run = hippocrypt::simulate(config, options_);
  if (!run) std::ignore = request_stop(folder() / "other/study");
  EXPECT_TRUE(fails_with(background.get(), Errc::cancelled));
  EXPECT_EQ(succeeded(succeeded(run).status()), State::finished);
}

TEST_F(RunApiTest, AWarningReachesAllFourWaysOfStarting) {
  const Config config = study(1, {"privacy.noise_multiplier=0"});
  for (const StartFunction start : local_starts) {
    heard_.clear();
    const auto run = succeeded(start(config, options_));
    EXPECT_EQ(noise_warnings(heard_), 1U);
    EXPECT_EQ(noise_warnings(succeeded(run.events())), 1U);
    EXPECT_THAT(succeeded(run.json()), HasSubstr("privacy.noise_multiplier is 0"));
  }

  heard_.clear();
  auto comparison = succeeded(compare::read_comparison(config.file()));
  comparison.seeds = 2;
  comparison.epsilons = {std::numeric_limits<double>::infinity(), 8};
  comparison.measures = succeeded(compare::measures_named({"seconds"}));
  ProgressListener quiet;
  const auto results = succeeded(compare::run_comparison(
      comparison, succeeded(compare::make_arms(comparison)), folder(), quiet, options_));
  EXPECT_EQ(noise_warnings(heard_), 1U);
  const auto arm = succeeded(hippocrypt::Run::open(results.folders.at(0) / "seed-2/federated"));
  EXPECT_EQ(noise_warnings(succeeded(arm.events())), 1U);

  // A hospital hears it before it contacts anybody, so these files need not hold certificates.
  heard_.clear();
  for (const char* name : {"ca.crt", "own.crt", "own.key"}) write(name, "PEM\n");
  std::string text = read("study.toml");
  write("study.toml", text.insert(text.find("ledger ="), "noise_multiplier = 0\n"));
  write("site.toml",
        fmt::format("[site]\nrole = 'hospital'\nname = 'cardiology'\nfederation = 'study.toml'\n"
                    "[tls]\nauthority = 'ca.crt'\ncertificate = 'own.crt'\nkey = 'own.key'\n"
                    "[hospital]\nnotes = '{}'\nfolder = 'state'\n"
                    "[aggregator]\nhost = '127.0.0.1'\nport = 1\n",
                    tiny_.config.hospitals[0].notes.string()));
  std::stop_source stopped;
  stopped.request_stop();
  options_.stop = stopped.get_token();
  const Config site = succeeded(Config::load(folder() / "site.toml"));
  EXPECT_TRUE(fails_with(hippocrypt::join(site, options_), Errc::cancelled));
  EXPECT_EQ(noise_warnings(heard_), 1U);
}

TEST_F(RunApiTest, TheFirstEventNamesTheRelationOfACappedHospital) {
  for (const StartFunction start : local_starts) {
    const auto run = succeeded(start(study(1, {"privacy.patients=4"}), options_));
    EXPECT_EQ(std::get<events::RunStart>(succeeded(run.events()).front()).relation, "replace_one");
    EXPECT_EQ(json::parse(succeeded(run.json()))["relation"], "replace_one");
  }
}

TEST_F(RunApiTest, AnExceptionInTheCallbackInterruptsTheRun) {
  options_.on_event = [](const Event& event) {
    if (std::holds_alternative<events::Step>(event)) throw std::runtime_error{"the window is gone"};
  };
  const auto outcome = hippocrypt::train(study(1), options_);
  ASSERT_FALSE(outcome);
  EXPECT_THAT(outcome.error().detail, HasSubstr("the window is gone"));
  const auto run = succeeded(hippocrypt::Run::open(options_.runs / "study"));
  EXPECT_EQ(succeeded(run.status()), State::interrupted);
}

TEST_F(RunApiTest, OptionsThatDoNotApplyAreRefusedBeforeAnythingIsWritten) {
  options_.hospital = "oncology";
  EXPECT_TRUE(fails_with(hippocrypt::simulate(study(2), options_), Errc::invalid_config));
  options_.from_adapter = "earlier";
  EXPECT_TRUE(fails_with(hippocrypt::train(study(2), options_), Errc::invalid_config));
  EXPECT_FALSE(std::filesystem::exists(options_.runs));
}

}  // namespace
}  // namespace hippocrypt::app
