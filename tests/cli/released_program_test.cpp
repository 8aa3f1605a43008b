// What the release 362f703 stored opens whole: its runs, ledgers and homes count at least what they
// counted, and its stopped runs give their models.

#include "privacy/ledger/ledger.hpp"
#include "tests/cli/simulate_fixture.hpp"
#include "tests/support/paths.hpp"

namespace hippocrypt::cli {
namespace {

namespace fs = std::filesystem;

const fs::path released{in_source("../shared/released/362f703")};

/// The release's folder, copied to where the test may write; its files name /srv/study.
class ReleasedProgramTest : public SimulateProgramTest {
 protected:
  void SetUp() override {
    if (!fs::exists(released)) {
      const char* in_ci = std::getenv("CI");
      ASSERT_FALSE(in_ci != nullptr && std::string_view{in_ci} == "true") << released;
      GTEST_SKIP() << released << " is not beside this repository";
    }
    fs::remove_all(folder());
    fs::copy(released, folder(), fs::copy_options::recursive);
    for (const auto& entry : fs::recursive_directory_iterator{folder()}) {
      fs::permissions(entry.path(), entry.is_directory() ? fs::perms{0700} : fs::perms{0600});
    }
    for (const auto& entry : fs::recursive_directory_iterator{folder() / "runs"}) {
      if (entry.path().extension() == ".json") move_paths(entry.path());
    }
    fs::copy(fs::path{in_source("data/model")}, folder() / "model", fs::copy_options::recursive);
    ::setenv("HIPPOCRYPT_HOME", home().c_str(), 1);
  }
  void move_paths(const fs::path& file) const {
    const std::string old = "/srv/study";
    std::string text = read_bytes(file);
    for (std::size_t at = text.find(old); at != std::string::npos; at = text.find(old, at)) {
      text.replace(at, old.size(), folder().string());
    }
    write_bytes(file, text);
  }
  /// The run's first account.
  json budget_of(const std::string& name) const {
    return printed_json(run({"budget", name, "--json"})).at("hospitals").at(0);
  }
};

TEST_F(ReleasedProgramTest, EveryRunAndLedgerOpens) {
  const Outcome listed = succeeded(run({"runs"}));
  for (const char* name : {"study ", "solo ", "cut ", "killed "}) {
    EXPECT_EQ(lines_with(listed.out, {name}), 1U) << listed.out;
  }
  EXPECT_EQ(lines_with(listed.out, {"damaged"}), 0U) << listed.out;
  const Outcome verified = succeeded(run({"ledger", "verify", "home"}));
  EXPECT_EQ(lines_with(verified.out, {"hash chain intact"}), 3U) << verified.out;
  for (const std::string name : {"study", "solo", "killed"}) {
    const json record = json::parse(read_bytes(folder() / "runs" / name / "run.json"));
    EXPECT_GE(budget_of(name).at("epsilon").get<double>(),
              record.at("hospitals").at(0).at("epsilon").get<double>())
        << name;
    EXPECT_EQ(run({"report", name}).exit_code, 0) << name;
  }
  EXPECT_EQ(run({"provision", "show", "authority"}).exit_code, 0);
  succeeded(run({"generate", "--model", "model", "--adapter", "runs/study/adapter", "--backend",
                 "plain-int8", "--prompt", "The patient", "--max-tokens", "3"}));
}

TEST_F(ReleasedProgramTest, AStoppedRunIsNotResumedButFinishedWithAllItsSteps) {
  const double before = budget_of("cut").at("epsilon").get<double>();
  for (const Outcome& refused :
       {run({"train", "solo.toml", "--resume", "cut", "--set", "run.name=cut", "--set",
             "run.rounds=300", "--set", "privacy.budget=40"}),
        run({"simulate", "--resume", "killed"})}) {
    EXPECT_NE(refused.exit_code, 0);
    EXPECT_TRUE(refused.err.contains("finish")) << refused.err;
  }
  // Nothing then names their base model, which is found by the hash of its weights.
  ASSERT_TRUE(fs::remove(folder() / "study.toml"));
  EXPECT_EQ(printed_json(run({"finish", "killed", "--json"})).at("rounds"), 38);
  EXPECT_EQ(printed_json(run({"finish", "cut", "--json"})).at("rounds"), 30);
  EXPECT_TRUE(fs::exists(folder() / "runs/cut/checkpoints/step_000000000091.ckpt"));
  EXPECT_EQ(budget_of("cut").at("epsilon").get<double>(), before);
}

TEST_F(ReleasedProgramTest, ItsConfigurationBeginsANewRunOnItsAccounts) {
  RunningProgram child{folder(), {"simulate", "study.toml", "--set", "privacy.budget=1000"}};
  ASSERT_TRUE(child.wait_for_line("3 contributed"));
  child.interrupt();
  EXPECT_EQ(child.wait().exit_code, 130);
}

}  // namespace
}  // namespace hippocrypt::cli
