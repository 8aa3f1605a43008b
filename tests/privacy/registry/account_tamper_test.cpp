// What a home must refuse: ledgers, registries and keys that are gone, older or of somebody else.

#include <gtest/gtest.h>

#include "base/file.hpp"
#include "base/sqlite/sqlite.hpp"
#include "privacy/registry/ledger_witness.hpp"
#include "privacy/registry/registry_file.hpp"
#include "tests/privacy/registry/account_fixture.hpp"
#include "tests/support/errors.hpp"
#include "tests/support/version_sentence.hpp"

namespace hippocrypt::privacy {
namespace {

class AccountTamperTest : public AccountTest {
 protected:
  /// What training at `place` begins with.
  static Result<Ledger> begin_at(const AccountPlace& place) {
    HIPPOCRYPT_TRY(const auto account, HospitalAccount::open(place));
    return account->open_ledger();
  }
  static void copy_database(const std::filesystem::path& from, const std::filesystem::path& to) {
    std::filesystem::copy_file(from, to, std::filesystem::copy_options::overwrite_existing);
  }
  void back_up() const {
    std::filesystem::copy(home_, folder_ / "backup", std::filesystem::copy_options::recursive);
  }
  void put_back() const {
    std::filesystem::remove_all(home_);
    std::filesystem::copy(folder_ / "backup", home_, std::filesystem::copy_options::recursive);
  }
};

TEST_F(AccountTamperTest, ALedgerRolledBackToAnOlderCopyIsRefused) {
  const auto place = notes_in();
  spend(place, "first");
  copy_database(ledger_file(), folder_ / "backup");
  spend(place, "second");
  EXPECT_EQ(counted(place), 2U);
  copy_database(folder_ / "backup", ledger_file());
  EXPECT_TRUE(fails_with(begin_at(place), Errc::tampered, {"ends at row 1, but held row 2"}));
  // Also when other rows have brought it to its old length.
  {
    Ledger ledger = Ledger::open(ledger_file()).value();
    ASSERT_TRUE(ledger.charge(entry_of("third")).has_value());
  }
  EXPECT_TRUE(fails_with(begin_at(place), Errc::tampered));
}

TEST_F(AccountTamperTest, AWholeHomePutBackFromABackupIsSeenByTheRunsOutsideOfIt) {
  spend(in_run("spring"), "spring");
  back_up();
  spend(in_run("summer", {"spring"}), "summer");
  put_back();
  EXPECT_TRUE(fails_with(begin_at(in_run("autumn", {"spring", "summer"})), Errc::tampered,
                         {"ends at row 1, but held row 2", "summer"}));
  EXPECT_TRUE(fails_with(begin_at(in_run("summer")), Errc::tampered))
      << "the run itself, when it goes on";
  EXPECT_EQ(HospitalAccount::preview(in_run("autumn", {"summer"})).error().code, Errc::tampered);
  std::filesystem::remove(ledger_file());
  EXPECT_TRUE(fails_with(begin_at(in_run("summer")), Errc::not_found));
}

TEST_F(AccountTamperTest, HeadsOfOtherHomesAndDamagedOnesAreNobodysWitness) {
  spend(in_run("here"), "here");
  auto elsewhere = notes_in("elsewhere");
  elsewhere.home = folder_ / "another";
  elsewhere.other_heads = {folder_ / "here", folder_ / "none"};
  std::ofstream{folder_ / "damaged"} << "hippocrypt ledger head 1\nregistry";
  elsewhere.other_heads.push_back(folder_ / "damaged");
  EXPECT_EQ(counted(elsewhere), 0U);
}

TEST_F(AccountTamperTest, AWitnessElsewhereShowsNothingAndSeesAnOlderLedger) {
  const std::string hospital = "st-elsewhere";
  const auto empty = make_witness(home_, hospital).value();
  EXPECT_TRUE(check_witness(home_, hospital, empty));
  spend(notes_in(), "first");
  EXPECT_TRUE(check_witness(home_, hospital, empty)) << "it has grown";
  back_up();
  spend(notes_in(), "second");
  const auto witness = make_witness(home_, hospital).value();
  EXPECT_NE(witness, make_witness(home_, hospital).value()) << "equal ledgers look different";
  EXPECT_TRUE(check_witness(home_, hospital, witness));
  EXPECT_EQ(check_witness(home_, "another", witness).error().code, Errc::tampered);
  put_back();
  EXPECT_TRUE(fails_with(check_witness(home_, hospital, witness), Errc::tampered, {"held row 2"}));
  std::filesystem::remove_all(home_);
  EXPECT_TRUE(
      fails_with(check_witness(home_, hospital, witness), Errc::tampered, {"another ledger home"}));
  EXPECT_EQ(check_witness(home_, hospital, ByteView{witness}.first(20)).error().code,
            Errc::tampered);
}

TEST_F(AccountTamperTest, ADeletedLedgerIsNoRefund) {
  spend(notes_in(), "first");
  std::filesystem::remove(ledger_file());
  EXPECT_TRUE(fails_with(begin_at(notes_in()), Errc::not_found));
}

TEST_F(AccountTamperTest, ALedgerThatIsResetForEachRoundIsRefused) {
  spend(notes_in(), "round 1");
  std::filesystem::remove(ledger_file());
  ASSERT_TRUE(Ledger::open(ledger_file()).has_value());  // an empty one in its place
  EXPECT_TRUE(fails_with(begin_at(notes_in()), Errc::tampered, {"ends at row 0, but held row 1"}));
}

TEST_F(AccountTamperTest, ADeletedRegistryIsRefused) {
  spend(notes_in(), "first");
  std::filesystem::remove(home_ / "registry.sqlite");
  EXPECT_TRUE(fails_with(begin_at(notes_in()), Errc::tampered, {"registry.sqlite"}));
}

TEST_F(AccountTamperTest, ADeletedHomeIsRefusedByTheNotesMarker) {
  spend(notes_in(), "first");
  std::filesystem::remove_all(home_);
  EXPECT_TRUE(fails_with(begin_at(notes_in()), Errc::tampered,
                         {"notes.jsonl.account", "privacy.ledger_home"}));
}

TEST_F(AccountTamperTest, ARegistryRolledBackToAnOlderCopyForgetsNothing) {
  spend(notes_in(), "first");
  copy_database(home_ / "registry.sqlite", folder_ / "backup");
  spend(notes_in("later"), "second");
  copy_database(folder_ / "backup", home_ / "registry.sqlite");
  EXPECT_EQ(counted(notes_in()), 2U);
}

TEST_F(AccountTamperTest, AMissingOrForeignKeyIsRefused) {
  spend(notes_in(), "first");
  std::filesystem::rename(home_ / "key", folder_ / "key");
  EXPECT_TRUE(fails_with(begin_at(notes_in()), Errc::tampered));
  ASSERT_TRUE(HomeKey::load_or_create(home_ / "key").has_value());
  EXPECT_TRUE(fails_with(begin_at(notes_in()), Errc::tampered));
  std::filesystem::rename(folder_ / "key", home_ / "key");
  EXPECT_EQ(counted(notes_in()), 1U);
}

TEST_F(AccountTamperTest, FilesOfANewerReleaseAreRefused) {
  const auto place = notes_in();
  spend(place, "first");
  const auto expect_newer = [&](const std::filesystem::path& file, const std::string& sentence) {
    const Error error = begin_at(place).error();
    EXPECT_EQ(error.code, Errc::unsupported) << error.detail;
    EXPECT_EQ(error.detail, file.string() + sentence);
  };
  const std::string marker = place.notes.string() + ".account";
  const std::string line = read_text_file(marker, 4096).value();
  ASSERT_TRUE(line.starts_with("hippocrypt account 1\n"));
  ASSERT_TRUE(write_file_atomically(marker, as_bytes("hippocrypt account 2" + line.substr(20))));
  expect_newer(marker, test_support::newer_sentence(2));
  ASSERT_TRUE(write_file_atomically(marker, as_bytes(line)));
  const auto registry = home_ / "registry.sqlite";
  const auto set_version = [&](const char* pragma) {
    auto database = SqliteDatabase::open(registry, {}).value();
    ASSERT_TRUE(database.execute(pragma));
  };
  set_version("PRAGMA user_version = 3");
  expect_newer(registry, test_support::newer_sentence(3, "versions 1 to 2"));
  set_version("PRAGMA user_version = 0");
  EXPECT_TRUE(fails_with(begin_at(place), Errc::malformed));
  set_version("PRAGMA user_version = 2");
  EXPECT_EQ(counted(place), 1U);
}

TEST_F(AccountTamperTest, ARenamedHospitalIsNoNewAccount) {
  auto place = notes_in();
  spend(place, "first");
  place.hospital = "renamed";
  EXPECT_TRUE(fails_with(begin_at(place), Errc::mismatch, {"'st-elsewhere'"}));
}

TEST_F(AccountTamperTest, ADamagedMarkerIsRefusedAndALostOneIsMadeAgain) {
  const auto place = notes_in();
  spend(place, "first");
  const std::string marker = place.notes.string() + ".account";
  std::ofstream{marker} << "something else\n";
  EXPECT_TRUE(fails_with(begin_at(place), Errc::malformed));
  std::filesystem::remove(marker);
  EXPECT_EQ(counted(place), 1U);
  EXPECT_TRUE(std::filesystem::exists(marker));
}

TEST_F(AccountTamperTest, NotesThatCannotBeMarkedNeedAHomeThatLasts) {
  auto place = notes_in();
  place.notes = folder_ / "file" / "notes.jsonl";  // nobody can write below a file
  std::ofstream{folder_ / "file"} << "x";
  EXPECT_TRUE(fails_with(begin_at(place), Errc::invalid_config, {"HIPPOCRYPT_HOME"}));
  place.is_home_chosen = true;
  spend(place, "first");
  place.is_home_chosen = false;
  EXPECT_EQ(counted(place), 1U) << "the home has lasted since the first run";
  const auto account = open(place);
  const auto ledger = account->open_ledger().value();
  EXPECT_NE(account->explanation(ledger).find("could not be marked"), std::string::npos);
}

}  // namespace
}  // namespace hippocrypt::privacy
