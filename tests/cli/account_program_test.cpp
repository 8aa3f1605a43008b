// Privacy accounts on an operator's ordinary days: a container made anew, a backup put back, an
// auditor who may not write, a run that is killed.

#include "privacy/ledger/ledger.hpp"
#include "tests/cli/simulate_fixture.hpp"
#include "tests/support/child_process.hpp"
#include "tests/support/paths.hpp"

namespace hippocrypt::cli {
namespace {

using test_support::ChildProcess;

constexpr std::chrono::seconds patience{60};

class AccountProgramTest : public SimulateProgramTest {
 protected:
  static Words training(const Words& more = {}) {
    return SimulateProgramTest::training(concat({"--set", "privacy.ledger=dataset"}, more));
  }

  /// Runs the program as a user who may write only where everybody may: root may write to read-only
  /// files. The home is `home`, and no ledger home is named unless `ledger_home` does.
  Outcome run_as_other(const Words& arguments, const std::string& home,
                       const std::string& ledger_home = {}) const {
    const auto program = folder() / "hippocrypt";  // the build folder may be closed to others
    std::filesystem::copy_file(test_paths::hippocrypt, program,
                               std::filesystem::copy_options::skip_existing);
    Words words{"/usr/bin/env",  "-C", folder().string(), "-u",
                "XDG_DATA_HOME", "-u", "HIPPOCRYPT_HOME", "HOME=" + (folder() / home).string()};
    if (!ledger_home.empty())
      words.push_back("HIPPOCRYPT_HOME=" + (folder() / ledger_home).string());
    if (::geteuid() == 0) {
      words.insert(words.end(), {"setpriv", "--reuid=65534", "--regid=65534", "--clear-groups"});
    }
    words.push_back(program.string());
    const auto log = folder() / ("log-" + std::to_string(++logs_));
    ChildProcess child{concat(words, arguments), log};
    const int exit_code = child.wait(patience).value_or(-1);
    return {exit_code, 0, child.output(), child.output()};
  }
  /// Files that everybody may read and nobody may write, as on a read-only mount.
  static void make_read_only(const std::filesystem::path& path) {
    using std::filesystem::perms;
    const auto readable = perms::owner_read | perms::group_read | perms::others_read;
    const auto open = readable | perms::owner_exec | perms::group_exec | perms::others_exec;
    for (const auto& entry : std::filesystem::recursive_directory_iterator{path}) {
      std::filesystem::permissions(entry.path(), entry.is_directory() ? open : readable);
    }
    std::filesystem::permissions(path, open);
  }
  /// A folder in which everybody may write.
  std::string shared_folder(const std::string& name) const {
    std::filesystem::create_directories(folder() / name);
    std::filesystem::permissions(folder() / name, std::filesystem::perms::all);
    return name;
  }
  /// The first hospital's notes in a folder that nobody may write to: mounted/notes.jsonl.
  void mount_notes_read_only() const {
    std::filesystem::create_directories(folder() / "mounted");
    std::filesystem::copy_file(notes_of(0), folder() / "mounted" / "notes.jsonl");
    make_read_only(folder() / "mounted");
    std::filesystem::permissions(folder(), std::filesystem::perms{0755});
    shared_folder("out");
  }
  void TearDown() override {
    // So that the folder can be removed by who is not root.
    for (const auto& entry : std::filesystem::recursive_directory_iterator{folder()}) {
      if (entry.is_directory()) {
        std::filesystem::permissions(entry.path(), std::filesystem::perms::owner_all,
                                     std::filesystem::perm_options::add);
      }
    }
  }

  static double epsilon_of(const Outcome& outcome) {
    EXPECT_EQ(outcome.exit_code, 0) << outcome.err;
    const std::size_t at = outcome.out.find("\nepsilon ");
    return at == std::string::npos ? 0 : std::stod(outcome.out.substr(at + 9));
  }

 private:
  mutable int logs_ = 0;
};

TEST_F(AccountProgramTest, AContainerMadeAnewForgetsNothingOrRefusesToBegin) {
  const test_support::VerboseOutput verbose;
  mount_notes_read_only();
  const auto words = training({"--set", "hospital.cardiology.notes=mounted/notes.jsonl"});
  for (const char* container : {"first", "second"}) {
    expect_failure(run_as_other(words, shared_folder(container)), 2,
                   {"set HIPPOCRYPT_HOME or privacy.ledger_home"});
  }
  shared_folder("volume");
  const Outcome once = run_as_other(words, "first", "volume");
  EXPECT_TRUE(contains(once.err, "the notes could not be marked")) << once.err;
  const Outcome twice = run_as_other(words, "second", "volume");
  EXPECT_GT(epsilon_of(twice), epsilon_of(once));
  EXPECT_TRUE(contains(twice.err, "(4 steps)")) << twice.err;
}

TEST_F(AccountProgramTest, AccountsAreListedRunByRun) {
  const auto with_home = [&](Words words) {
    words.insert(words.begin(), {"/usr/bin/env", "-C", folder().string(), test_paths::hippocrypt});
    const auto log = folder() / "accounts.log";
    std::filesystem::remove(log);
    ChildProcess child{words, log, {{"HIPPOCRYPT_HOME", (folder() / "accounts").string()}}};
    EXPECT_EQ(child.wait(patience), 0) << child.output();
    return child.output();
  };
  EXPECT_TRUE(contains(with_home({"budget", "--accounts"}), "no hospital has an account"));
  with_home(training());
  with_home(training());
  const json listed = json::parse(with_home({"budget", "--accounts", "--json"}));
  const json account = listed.at("accounts").at(0);
  EXPECT_EQ(account.at("hospital"), "cardiology");
  ASSERT_EQ(account.at("runs").size(), 2U);
  EXPECT_EQ(account.at("runs").at(1).at("run"), "tiny-2");
  EXPECT_GT(account.at("epsilon"), account.at("runs").at(0).at("epsilon"));
  EXPECT_EQ(account.at("epsilon"), account.at("runs").at(1).at("epsilon"));
}

TEST_F(AccountProgramTest, AWholeHomePutBackFromABackupIsRefused) {
  ASSERT_EQ(run(training()).exit_code, 0);
  std::filesystem::copy(home(), folder() / "backup", std::filesystem::copy_options::recursive);
  ASSERT_EQ(run(training()).exit_code, 0);
  std::filesystem::remove_all(home());
  std::filesystem::copy(folder() / "backup", home(), std::filesystem::copy_options::recursive);
  expect_refused(run(training()), 4, {"ends at row 4, but held row 8", "tiny-2", "newest backup"});
  expect_refused(run({"budget", "out/tiny-2"}), 4, {"ends at row 4, but held row 8"});
  EXPECT_EQ(run({"budget", "out/tiny"}).exit_code, 0) << "it knew no more";
}

TEST_F(AccountProgramTest, WhoMayOnlyReadCanAudit) {
  ASSERT_EQ(run(training()).exit_code, 0);
  ASSERT_EQ(run(training()).exit_code, 0);
  std::filesystem::permissions(folder(), std::filesystem::perms{0755});
  make_read_only(folder() / "out");
  make_read_only(home());
  const std::string here = shared_folder("auditor");
  const auto look = [&](const Words& words) { return succeeded(run_as_other(words, here)); };
  EXPECT_TRUE(contains(look({"ledger", "verify", "home"}).out, "8 rows, hash chain intact"));
  EXPECT_EQ(lines_with(look({"budget", "out/tiny", "--verbose"}).out, {"cardiology  tiny"}), 4U);
  EXPECT_TRUE(contains(look({"budget", "out/tiny", "--statement"}).out, "ledger head"));
  const Outcome refused = run_as_other({"report", "out/tiny"}, here);
  EXPECT_EQ(refused.exit_code, 1) << "no folder here can be written to";
  EXPECT_TRUE(contains(refused.err, "-o FILE")) << refused.err;
  look({"report", "out/tiny", "-o", "auditor/page.html"});
  EXPECT_TRUE(contains(read_bytes(folder() / "auditor" / "page.html"), "Run tiny"));
}

TEST_F(AccountProgramTest, ASnapshotOfAKilledRunShowsAllThatWasCharged) {
  const test_support::VerboseOutput verbose;
  const auto words = training({"--set", "run.rounds=100000", "--set", "privacy.budget=inf", "--set",
                               "training.log_every=1"});
  RunningProgram child{folder(), words};
  ASSERT_TRUE(child.wait_for_line("step 3"));
  child.kill();
  EXPECT_EQ(child.wait().signal, SIGKILL);
  const auto ledger = home() / "hospitals" / "cardiology" / "ledger.sqlite";
  const auto snapshot = folder() / "snapshot";
  std::filesystem::copy(ledger.parent_path(), snapshot);
  make_read_only(snapshot);
  std::filesystem::permissions(folder(), std::filesystem::perms{0755});
  const Outcome verified = succeeded(
      run_as_other({"ledger", "verify", "snapshot/ledger.sqlite"}, shared_folder("auditor")));
  const auto rows = privacy::Ledger::open_to_read(ledger)->rows().size();
  EXPECT_GE(rows, 3U);
  EXPECT_TRUE(contains(verified.out, std::to_string(rows) + " rows, hash chain intact"))
      << verified.out;

  // The same run in `runs`.
  const json listed = json::parse(run({"runs", "--runs", "out", "--json"}).out).at("runs").at(0);
  EXPECT_EQ(listed.at("status"), "interrupted");
  EXPECT_GT(listed.at("worst_account").at("epsilon").get<double>(), 0);
  // The last step that was charged may not have ended its round.
  EXPECT_GE(listed.at("rounds"), (rows - 1) / 2);
  EXPECT_LE(listed.at("rounds"), rows / 2);
  EXPECT_EQ(listed.at("started").get<std::string>().size(), 24U);
}

TEST_F(AccountProgramTest, TheWorstOfUnlimitedAccountsIsTheOneThatSpentMost) {
  const test_support::VerboseOutput verbose;
  // The first hospital never takes part; the others have no limit.
  const Outcome outcome = succeeded(
      simulate_plain({"--set", "privacy.budget=inf", "--set", "hospital.cardiology.budget=0.001"}));
  EXPECT_EQ(lines_with(outcome.out, {"privacy: worst epsilon", "spent at"}), 1U) << outcome.out;
  EXPECT_EQ(lines_with(outcome.out, {"privacy: worst epsilon 0.00"}), 0U) << outcome.out;
}

TEST_F(AccountProgramTest, OnePatientMovesNoBudget) {
  // A study of its own, and one whose notes share a single patient with it.
  const auto spent_before = [&](const std::filesystem::path& notes) {
    const json plan =
        printed_json(run({"plan", "federation.toml", "--json", "--set", "privacy.ledger=dataset",
                          "--set", "hospital.cardiology.notes='" + notes.string() + "'"}));
    return plan.at("hospitals").at(0).at("privacy").at("now").at("epsilon").get<double>();
  };
  ASSERT_EQ(run(training()).exit_code, 0);
  const double spent = spent_before(notes_of(0));
  EXPECT_GT(spent, 0);
  auto notes = notes::read_notes(notes_of(1)).value().notes;
  const auto shared = notes::read_notes(notes_of(0)).value().notes.front();
  for (const bool is_shared : {false, true}) {
    auto study = notes;
    for (auto& note : study) note.patient_id = "new-" + note.patient_id;
    if (is_shared) study.push_back(shared);
    const auto file = folder() / (is_shared ? "shared.jsonl" : "apart.jsonl");
    ASSERT_TRUE(notes::write_notes(file, study));
    EXPECT_EQ(spent_before(file), spent) << is_shared;
  }
}

}  // namespace
}  // namespace hippocrypt::cli
