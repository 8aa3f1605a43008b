// `hippocrypt budget` and `report` of an aggregator's run, whose ledgers are with the hospitals.

#include <future>

#include "federation/common/run_record.hpp"
#include "federation/report/reported_budgets.hpp"
#include "federation/secagg/client/identity_key.hpp"
#include "tests/cli/simulate_fixture.hpp"
#include "tests/support/seeded_random.hpp"

namespace hippocrypt::cli {
namespace {

using federation::RunStatus;

class ReportedBudgetsProgramTest : public ProgramRunner {
 protected:
  void SetUp() override {
    record_.run = "heart";
    record_.status = RunStatus::finished;
    record_.delta = 1e-5;
    record_.rounds = record_.rounds_planned = 2;
    for (const char* name : {"st-anna", "riverside", "northgate"}) {
      federation::HospitalRecord hospital;
      hospital.name = name;
      record_.hospitals.push_back(hospital);
    }
    std::filesystem::create_directories(run_folder());
    save();
    report("st-anna", 1, 2.0131, key_);
    report("st-anna", 2, 2.2713, key_);
    report("riverside", 1, 2.0131, other_);
  }
  std::filesystem::path run_folder() const { return folder() / "runs" / "heart"; }
  void save() const { ASSERT_TRUE(federation::save_run_record(run_folder(), record_)); }
  void report(const std::string& hospital, std::uint32_t round, double epsilon,
              const federation::secagg::IdentityKey& key) const {
    federation::BudgetStatement statement;
    statement.hospital = hospital;
    statement.run = "heart";
    statement.round = round;
    statement.epsilon = epsilon;
    statement.delta = 1e-5;
    statement.steps = 4 * round;
    statement.unit = "patient";
    statement.signature = key.sign(statement_bytes(statement));
    ASSERT_TRUE(keep_reported_budget(run_folder(), statement, key.public_part()));
  }
  /// As somebody does who would like riverside to have spent less.
  void tamper() const {
    const auto path = run_folder() / "reported_budgets.jsonl";
    std::string text = read(path);
    const auto at = text.rfind("2.0131");
    ASSERT_NE(at, std::string::npos);
    text.replace(at, 6, "1.0131");
    std::ofstream{path, std::ios::binary} << text;
  }

  federation::RunRecord record_;
  test_support::SeededRandom random_{1};
  federation::secagg::IdentityKey key_ = federation::secagg::IdentityKey::create(random_);
  federation::secagg::IdentityKey other_ = federation::secagg::IdentityKey::create(random_);
};

TEST_F(ReportedBudgetsProgramTest, AreShownByHospitalAndRoundAndMarked) {
  EXPECT_EQ(lines_with(succeeded(run("budget heart")).out, {"reported (signed)"}), 2U);
  const Outcome outcome = succeeded(run("budget heart --verbose"));
  EXPECT_EQ(lines_with(outcome.out, {"reported (signed)"}), 3U) << outcome.out;
  EXPECT_TRUE(contains_all(outcome.out, {"2.2713", "no report from northgate"}));
  EXPECT_TRUE(contains(outcome.out, to_hex(key_.public_part()).substr(0, 16))) << outcome.out;
  EXPECT_FALSE(contains(outcome.out, "NOT SIGNED")) << outcome.out;
}

TEST_F(ReportedBudgetsProgramTest, AnAlteredReportIsShownAsSuch) {
  tamper();
  const Outcome outcome = succeeded(run("budget heart"));
  EXPECT_TRUE(contains(outcome.out, "NOT SIGNED: altered, or not the hospital's")) << outcome.out;
  const json document = json::parse(run("budget heart --json").out);
  ASSERT_EQ(document["reported"].size(), 3U);
  EXPECT_EQ(document["reported"][0]["signed"], true);
  EXPECT_EQ(document["reported"][2]["hospital"], "riverside");
  EXPECT_EQ(document["reported"][2]["signed"], false);
  EXPECT_EQ(document["silent"], json::array({"northgate"}));
}

TEST_F(ReportedBudgetsProgramTest, WatchFollowsUntilTheRunHasEnded) {
  const auto claim = federation::claim_run(run_folder());  // or it was killed
  ASSERT_TRUE(claim);
  record_.status = RunStatus::running;
  save();
  auto watching = std::async(std::launch::async, [this] { return run("budget heart --watch"); });
  const auto until = std::chrono::steady_clock::now() + std::chrono::seconds{60};
  while (!contains(read("out.txt"), "2.2713") && std::chrono::steady_clock::now() < until) {
    std::this_thread::sleep_for(std::chrono::milliseconds{20});
  }
  report("st-anna", 3, 2.4351, key_);
  record_.status = RunStatus::finished;
  save();
  const Outcome outcome = succeeded(watching.get());
  EXPECT_TRUE(contains_all(outcome.out, {"2.4351", "the run has ended: finished"}));
}

TEST_F(ReportedBudgetsProgramTest, WhatOnlyLedgersCanSayIsRefused) {
  expect_failure(run("budget heart --target-epsilon 5"), 2, {"with its hospitals"});
}

TEST_F(ReportedBudgetsProgramTest, TheCoordinatorGetsTheChartAsAPicture) {
  succeeded(run("budget heart --png e.png"));
  EXPECT_TRUE(read(folder() / "e.png").starts_with("\x89PNG"));
}

TEST_F(ReportedBudgetsProgramTest, TheReportShowsThemLikewise) {
  tamper();
  succeeded(run("report heart"));
  const std::string page = read(run_folder() / "report.html");
  EXPECT_TRUE(contains_all(
      page, {"reported (signed)", "NOT SIGNED", "northgate has not reported its budget",
             "As reported: worst epsilon 2.28 spent at st-anna", "Losses stay with the hospitals",
             "Every round&#39;s reports", "Ledgers stay with the hospitals"}));
}

}  // namespace
}  // namespace hippocrypt::cli
