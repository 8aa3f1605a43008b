// Runs that begin once, and privacy accounts that others vouch for, in a federation of processes.

#include "tests/testing_program/network_fixture.hpp"

namespace hippocrypt::testing_program {
namespace {

class StartedAgainTest : public NetworkRunTest {
 protected:
  /// An aggregator that dies in its second round, as if its machine were rebooted.
  void lose_aggregator() {
    auto& victim = aggregator({}, {{"HIPPOCRYPT_KILL", "aggregator:before global:2"}});
    all_hospitals();
    ASSERT_TRUE(ends(victim, 128 + SIGKILL));
  }
};

TEST_F(StartedAgainTest, TheSameCommandGoesOnWithTheOpenRun) {
  lose_aggregator();
  const auto began = run_folder();
  aggregator();
  expect_end();
  EXPECT_EQ(run_folder(), began) << "there is no second run";
  expect_as_simulated();
}

TEST_F(StartedAgainTest, AFinishedRunIsFollowedByAnotherOnlyByName) {
  aggregator();
  all_hospitals();
  expect_end();
  const auto finished = run_folder();
  EXPECT_TRUE(
      ends(aggregator(), 1, "has finished; a new run spends the hospitals' privacy budgets"));
  EXPECT_EQ(run_folder(), finished);
  aggregator({"--run", "second"});
  all_hospitals();
  expect_end();
  std::size_t runs = 0;
  for (const auto& entry : fs::directory_iterator{network_.folder() / "aggregator/runs"}) {
    if (entry.is_directory()) ++runs;
  }
  EXPECT_EQ(runs, 2U);
}

TEST_F(StartedAgainTest, NoHospitalSlipsIntoAnotherRunByItself) {
  lose_aggregator();
  fs::remove_all(network_.folder() / "aggregator/runs");  // a container made anew
  std::this_thread::sleep_for(std::chrono::seconds{1});   // runs are called by the second
  aggregator();
  for (const auto& name : network_.hospitals()) {
    EXPECT_TRUE(ends(party(name), 1));
    auto& again = join(name);  // as its unit does
    EXPECT_TRUE(ends(again, 1, "this hospital has not finished"));
  }
  for (const auto& name : network_.hospitals()) join(name, {"--run", "net"});
  expect_end();
}

/// Every hospital's ledger lies in a home of its own.
class LedgerHomeTest : public NetworkRunTest {
 protected:
  LedgerHomeTest() { replace(network_.federation(), "ledger = \"run\"", "ledger = \"dataset\""); }
  Environment home_of(const std::string& hospital) const {
    return {{"HIPPOCRYPT_HOME", (network_.folder() / hospital / "home").string()}};
  }
  void join_all(const std::vector<std::string>& more = {}) {
    for (const auto& name : network_.hospitals()) join(name, more, home_of(name));
  }
};

TEST_F(LedgerHomeTest, AHospitalWithoutAnAccountSaysOnceThatItsPatientsAreNew) {
  aggregator();
  auto& silent = join("oncology", {}, home_of("oncology"));
  EXPECT_TRUE(ends(silent, 1, "--first-use"));
  join_all({"--first-use"});
  expect_end();
  aggregator({"--run", "second"});
  join_all();
  expect_end();
}

TEST_F(LedgerHomeTest, TheAggregatorsWitnessSeesAHospitalPutBackFromABackup) {
  const auto machine = network_.folder() / "oncology", backup = network_.folder() / "backup";
  aggregator();
  join_all({"--first-use"});
  expect_end();
  fs::copy(machine, backup, fs::copy_options::recursive);
  aggregator({"--run", "second"});
  join_all();
  expect_end();
  fs::remove_all(machine);  // ledger home and runs: nothing at the hospital knows better
  fs::rename(backup, machine);
  aggregator({"--run", "third"});
  auto& restored = join("oncology", {}, home_of("oncology"));
  EXPECT_TRUE(ends(restored, 1, "tampered: the ledger of oncology ends at row 3, but held row 6"));
  // A home that is lost altogether, and notes that bear no mark.
  fs::remove_all(machine / "home");
  fs::remove(network_.folder() / "oncology.jsonl.account");
  auto& lost = join("oncology", {}, home_of("oncology"));
  EXPECT_TRUE(ends(lost, 1, "--first-use"));
}

}  // namespace
}  // namespace hippocrypt::testing_program
