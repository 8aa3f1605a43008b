// The program where its surroundings are not as usual: no home, full disks, pipes, odd locales.

#include "tests/cli/program_runner.hpp"

#include "tests/support/paths.hpp"

namespace hippocrypt::cli {
namespace {

using testing::StartsWith;

class SurroundingsTest : public ProgramRunner {
 protected:
  void SetUp() override {
    std::ofstream notes{folder() / "notes.jsonl"};
    for (int i = 0; i < 2000; ++i) {
      notes << R"({"patient_id":")" << i << R"(","text":"Chest clear; home tomorrow morning."})"
            << '\n';
    }
  }
  /// The same with `before` in front of the program, as "env -u HOME".
  Outcome run_after(const std::string& before, const std::string& arguments) const {
    return run_in_shell(folder(), arguments, before);
  }
};

TEST_F(SurroundingsTest, WithoutAHomeItSaysWhereLedgersCouldBe) {
  std::filesystem::create_directories(folder() / "model");
  std::ofstream{folder() / "c.toml"} << R"([run]
name = "x"
rounds = 1
[model]
path = "model"
[[hospital]]
name = "a"
notes = "notes.jsonl"
)";
  const Outcome outcome =
      run_after("env -u HOME -u XDG_DATA_HOME -u HIPPOCRYPT_HOME", "train c.toml");
  EXPECT_EQ(outcome.exit_code, 2);
  EXPECT_THAT(outcome.err, StartsWith("error: HOME is not set"));
  EXPECT_THAT(outcome.err, HasSubstr("HIPPOCRYPT_HOME"));
  EXPECT_FALSE(std::filesystem::exists(folder() / "runs"));
}

/// A ledger home on another kind of file system.
TEST_F(SurroundingsTest, LedgersNeedALocalDiskButNoHardLinks) {
  std::ofstream{folder() / "c.toml"} << "[run]\nname = \"x\"\nrounds = 1\n[model]\npath = \""
                                     << in_source() << "/data/model\"\n"
                                     << R"([privacy]
epsilon = 8
patients = 2000
ledger_home = "home"
[encryption]
oracle = "plain-int8"
[[hospital]]
name = "a"
notes = "notes.jsonl"
)";
  const std::string before =
      std::string{"env LD_PRELOAD="} + test_paths::odd_file_system + " ODD_FILE_SYSTEM=";
  expect_failure(run_after(before + "nfs", "train c.toml"), 1,
                 {"is on a network file system (NFS)"});
  EXPECT_FALSE(std::filesystem::exists(folder() / "home/registry.sqlite"));
  succeeded(run_after(before + "no-links", "train c.toml"));
  const Outcome spent = run_after(before + "nfs", "train c.toml");
  EXPECT_EQ(spent.exit_code, 3) << "an account that is there still counts: " << spent.err;
  const std::string again = "train c.toml --set privacy.budget=inf";
  const Outcome moved = run_after(before + "nfs", again);
  EXPECT_EQ(moved.exit_code, 1) << "but is not charged: " << moved.err;
  EXPECT_THAT(moved.err, HasSubstr("move it to a local disk"));
  EXPECT_THAT(run_after(before + "gpfs", again).err, HasSubstr("shared file system"));
}

TEST_F(SurroundingsTest, AReaderThatHasHadEnoughIsNoError) {
  std::filesystem::path pipe = folder() / "pipe";
  ASSERT_EQ(std::system(("mkfifo '" + pipe.string() + "'; (head -c 10 '" + pipe.string() +
                         "' >/dev/null) &")
                            .c_str()),
            0);
  const Outcome outcome = succeeded(run("deidentify notes.jsonl >pipe"));
  EXPECT_THAT(outcome.err, Not(HasSubstr("error")));
}

TEST_F(SurroundingsTest, AFullDiskIsAnErrorThatBlamesNoLine) {
  expect_failure(run("deidentify notes.jsonl >/dev/full"), 1,
                 {"error: standard output could not be written"});
}

TEST_F(SurroundingsTest, ReadsNotesAndConfigurationsFromPipes) {
  const Outcome notes = succeeded(run_after("cat notes.jsonl |", "notes check /dev/stdin"));
  EXPECT_THAT(notes.out, HasSubstr("2000 notes of 2000 patients"));
  const Outcome config = run_after("printf '[run]\\nname = \\n' |", "plan /dev/stdin");
  EXPECT_EQ(config.exit_code, 2);
  EXPECT_THAT(config.err, StartsWith("error: /dev/stdin:2: not valid TOML"));
}

TEST_F(SurroundingsTest, OddLocalesAndTimeZonesDoNotMatter) {
  succeeded(run_after("env LC_ALL=xx_YY.UTF-8 TZ=Nowhere/Land", "notes check notes.jsonl"));
}

TEST_F(SurroundingsTest, TooLittleMemoryIsOneSentence) {
#if defined(__SANITIZE_ADDRESS__) || defined(__SANITIZE_THREAD__)
  GTEST_SKIP() << "sanitizers reserve more address space than the limit";
#endif
  const Outcome outcome = run_after(
      "ulimit -v 400000; head -c 450000000 /dev/zero | tr '\\0' '\\n' |", "notes check /dev/stdin");
  EXPECT_EQ(outcome.exit_code, 1);
  EXPECT_THAT(outcome.err, StartsWith("error: not enough memory"));
}

}  // namespace
}  // namespace hippocrypt::cli
