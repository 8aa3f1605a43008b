// What the console's page says of a run, from its first line to its last.

#include "cli/console/live_run.hpp"

#include <gtest/gtest.h>

#include "federation/report/metrics_writer.hpp"
#include "tests/support/temporary_folder.hpp"

namespace hippocrypt::cli {
namespace {

namespace metrics = federation::metrics;
using Json = nlohmann::ordered_json;

class LiveRunTest : public testing::Test {
 protected:
  LiveRunTest() {
    record_.delta = 1e-5;
    record_.rounds_planned = 4;
    record_.steps_per_round = 2;
    for (const char* name : {"st-anna", "riverside"}) {
      federation::HospitalRecord hospital;
      hospital.name = name;
      hospital.ledger = "ledger";
      hospital.budget = 8;
      record_.hospitals.push_back(std::move(hospital));
    }
    save();
  }
  void save() const { ASSERT_TRUE(federation::save_run_record(folder_.path(), record_)); }
  void write(const metrics::Event& event) const {
    metrics::MetricsWriter{folder_.path() / "metrics.jsonl", "run"}.write(event);
  }
  void begin() const {
    metrics::RunStart start;
    start.rounds_planned = 4;
    start.steps_per_round = 2;
    start.budgets = {{"st-anna", 8}, {"riverside", 8}};
    write(start);
  }
  /// The first round, without riverside.
  void close_round() const {
    metrics::Round round;
    round.round = 1;
    round.outcome = "closed";
    round.contributed = {"st-anna"};
    round.absent["riverside"] = {"silent", "no answer"};
    round.seconds = 10;
    write(round);
  }
  Json look() {
    auto state = live_.look();
    EXPECT_TRUE(state.has_value());
    return *state;
  }

  test_support::TemporaryFolder folder_;
  federation::RunRecord record_;
  LiveRun live_{folder_.path()};
};

TEST_F(LiveRunTest, AWarningStaysWhateverFollowsAndIsShownOnce) {
  for (int resumed = 0; resumed < 2; ++resumed) {
    begin();
    write(metrics::Warning{"st-anna", 0, "no noise"});
  }
  for (int i = 0; i < 20; ++i) write(metrics::Note{"riverside", 0, "connected"});
  EXPECT_EQ(look().at("warnings"), Json::array({"st-anna: no noise"}));
}

TEST_F(LiveRunTest, WarnsOfNoNoiseWhileNoStatementDoes) {
  write(metrics::Warning{"", 0, "no noise", "no_noise"});
  EXPECT_EQ(look().at("warnings"), Json::array({"no noise"}));
}

TEST_F(LiveRunTest, LeavesOutChecksByTheirCode) {
  write(metrics::Note{"riverside", 0, "in other words", "check_connected"});
  write(metrics::Note{"riverside", 0, "connected for a check", "connected"});
  EXPECT_EQ(look().at("notes"), Json::array({"riverside: connected for a check"}));
}

TEST_F(LiveRunTest, FollowsRoundsAndHospitals) {
  EXPECT_EQ(look().at("rounds"), 0);
  begin();
  write(metrics::Step{"st-anna", 1, 1, 5.0});
  metrics::Hospital part;
  part.hospital = "st-anna";
  part.round = 1;
  part.status = "contributed";
  part.epsilon = 2;
  write(part);
  close_round();
  const Json state = look();
  EXPECT_EQ(state.at("rounds"), 1);
  const Json& hospitals = state.at("hospitals");
  EXPECT_EQ(hospitals.at(0).at("status"), "contributed");
  EXPECT_EQ(hospitals.at(0).at("epsilon"), 2.0);
  EXPECT_EQ(hospitals.at(1).at("status"), "silent");
  EXPECT_EQ(hospitals.at(1).at("detail"), "no answer");
}

TEST_F(LiveRunTest, SaysHowMuchOfTheRoundIsDoneWhileSomebodyWorksOnIt) {
  const auto claim = federation::claim_run(folder_.path());
  ASSERT_TRUE(claim.has_value());
  begin();
  close_round();
  write(metrics::Step{"st-anna", 2, 2, 5.0});
  const Json state = look();
  EXPECT_EQ(state.at("status"), "running");
  EXPECT_EQ(state.at("progress"), 0.5);
  EXPECT_EQ(state.at("seconds_left"), 25.0);
  EXPECT_EQ(state.at("step"), 3);

  const auto long_ago = std::chrono::file_clock::now() - std::chrono::hours{1};
  std::filesystem::last_write_time(folder_.path() / "metrics.jsonl", long_ago);
  EXPECT_EQ(look().at("seconds_left").dump(), "null") << "a silent run has no time left";
}

TEST_F(LiveRunTest, TellsWhyARunHasEnded) {
  record_.status = federation::RunStatus::failed;
  save();
  metrics::RunEnd end;
  end.status = "failed";
  end.cause = "the disk is full";
  write(end);
  EXPECT_EQ(look().at("failure"), "the disk is full");
  EXPECT_EQ(look().at("status"), "failed");
}

}  // namespace
}  // namespace hippocrypt::cli
