#include "privacy/registry/hospital_account.hpp"

#include <sys/stat.h>

#include <gtest/gtest.h>

#include "base/file.hpp"
#include "base/sqlite/sqlite.hpp"
#include "tests/privacy/registry/account_fixture.hpp"
#include "tests/support/errors.hpp"

namespace hippocrypt::privacy {
namespace {

TEST_F(AccountTest, EveryRunOfTheHospitalCountsWhateverItsNotes) {
  spend(notes_in("data"), "first");
  EXPECT_EQ(counted(notes_in("data")), 1U);
  EXPECT_EQ(counted(notes_in("others")), 1U) << "no patient decides what counts";
  spend(notes_in("others"), "second");
  EXPECT_EQ(counted(notes_in("data")), 2U);
}

TEST_F(AccountTest, KeepsHospitalsApart) {
  spend(notes_in("one"), "first");
  auto other = notes_in("two");
  other.hospital = "other";
  EXPECT_EQ(counted(other), 0U);
  EXPECT_NE(HospitalAccount::ledger_file(home_, "other"), ledger_file());
}

TEST_F(AccountTest, SaysWhichRunsCount) {
  {
    const auto account = open(notes_in());
    auto ledger = account->open_ledger().value();
    EXPECT_EQ(account->explanation(ledger),
              "this account is new, and the only one in " + home_.string());
    charge(*account, ledger, entry_of("spring"));
    charge(*account, ledger, entry_of("summer"));
  }
  const auto account = open(notes_in("copy"));
  const auto ledger = account->open_ledger().value();
  const std::string line = account->explanation(ledger);
  EXPECT_NE(line.find("spring (10 steps), summer (10 steps)"), std::string::npos) << line;
  EXPECT_NE(line.find("upper bound"), std::string::npos) << line;
  EXPECT_EQ(line.find('\n'), std::string::npos);
}

TEST_F(AccountTest, IsKnownOnceAnythingSaysSo) {
  const auto place = notes_in();
  EXPECT_FALSE(HospitalAccount::is_known(place));
  spend(place, "first");
  EXPECT_TRUE(HospitalAccount::is_known(place));
  EXPECT_TRUE(HospitalAccount::is_known(notes_in("others"))) << "by the home";
  auto elsewhere = place;
  elsewhere.home = folder_ / "another";
  EXPECT_TRUE(HospitalAccount::is_known(elsewhere)) << "by the mark beside the notes";
  std::filesystem::remove(place.notes.string() + ".account");
  EXPECT_FALSE(HospitalAccount::is_known(elsewhere));
}

TEST_F(AccountTest, PreviewCountsWhatARunWould) {
  EXPECT_TRUE(HospitalAccount::preview(notes_in()).value().empty());
  EXPECT_FALSE(std::filesystem::exists(home_)) << "a look makes nothing";
  spend(notes_in(), "a");
  const auto next = notes_in("elsewhere");
  const auto rows = HospitalAccount::preview(next);
  ASSERT_TRUE(rows) << to_string(rows.error());
  ASSERT_EQ(rows->size(), 1U);
  EXPECT_EQ(rows->front().entry.run, "a");
  EXPECT_FALSE(std::filesystem::exists(next.notes.string() + ".account"));
  EXPECT_EQ(counted(next), rows->size());
}

TEST_F(AccountTest, PreviewCountsALedgerBesideTheNotes) {
  const auto place = notes_in();
  {
    auto old = Ledger::open(place.notes.string() + ".ledger.sqlite").value();
    ASSERT_TRUE(old.charge(entry_of("old")));
  }
  EXPECT_EQ(HospitalAccount::preview(place).value().size(), 1U);
  EXPECT_FALSE(std::filesystem::exists(home_ / "registry.sqlite")) << "nothing is made";
  EXPECT_EQ(counted(place), 1U);
  EXPECT_EQ(HospitalAccount::preview(place).value().size(), 1U) << "not twice";
}

TEST_F(AccountTest, PreviewRefusesNotesOfAnotherHome) {
  auto place = notes_in();
  spend(place, "a");
  place.home = home_ / "another";
  EXPECT_TRUE(fails_with(HospitalAccount::preview(place), Errc::tampered));
  EXPECT_FALSE(std::filesystem::exists(place.home));
}

TEST_F(AccountTest, TheHomeIsForItsOwnerOnly) {
  spend(notes_in(), "first");
  struct stat status {};
  ASSERT_EQ(::stat(home_.c_str(), &status), 0);
  EXPECT_EQ(status.st_mode & 0777U, 0700U);
  ASSERT_EQ(::stat((home_ / "key").c_str(), &status), 0);
  EXPECT_EQ(status.st_mode & 0777U, 0600U);
}

TEST_F(AccountTest, TakesOverALedgerBesideTheNotesOnce) {
  const auto place = notes_in();
  path_ = place.notes.string() + ".ledger.sqlite";
  make_ledger(3);
  EXPECT_EQ(counted(place), 3U);
  EXPECT_EQ(counted(place), 3U) << "not again";
  const auto copy = notes_in("copy");
  std::filesystem::copy_file(path_, copy.notes.string() + ".ledger.sqlite");
  EXPECT_EQ(counted(copy), 3U) << "the copy's rows are the same";
}

TEST_F(AccountTest, ARegistryOfSchema1IsUpgradedAndForgetsPatients) {
  spend(notes_in(), "first");
  const auto registry = home_ / "registry.sqlite";
  {
    auto database = SqliteDatabase::open(registry, {}).value();
    ASSERT_TRUE(database.execute(
        "CREATE TABLE datasets(id INTEGER PRIMARY KEY, hospital TEXT, fingerprint BLOB);"
        "CREATE TABLE members(tag BLOB, dataset INTEGER); PRAGMA user_version = 1;"));
  }
  EXPECT_EQ(counted(notes_in()), 1U);
  auto database = SqliteDatabase::open(registry, {}).value();
  EXPECT_EQ(database.query_integer("PRAGMA user_version").value(), 2);
  EXPECT_EQ(
      database.query_integer("SELECT count(*) FROM sqlite_master WHERE name = 'members'").value(),
      0);
}

}  // namespace
}  // namespace hippocrypt::privacy
