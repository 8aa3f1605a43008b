#include "privacy/ledger/ledger.hpp"

#include <fstream>
#include <utility>

#include <gtest/gtest.h>

#include "tests/privacy/ledger/ledger_fixture.hpp"
#include "tests/support/errors.hpp"
#include "tests/support/version_sentence.hpp"

namespace hippocrypt::privacy {
namespace {

TEST_F(LedgerTest, StartsEmptyAndKeepsWhatIsCharged) {
  {
    Ledger ledger = open_or_die();
    EXPECT_TRUE(ledger.rows().empty());
    EXPECT_EQ(ledger.head_hash(), Hash256{});
    const auto row = ledger.charge(sample_entry(1));
    ASSERT_TRUE(row.has_value());
    EXPECT_EQ(row->id, 1U);
    EXPECT_EQ(row->previous, Hash256{});
    EXPECT_EQ(row->hash, row_hash(*row));
  }
  Ledger ledger = open_or_die(LedgerMode::must_exist);
  ASSERT_EQ(ledger.rows().size(), 1U);
  const LedgerEntry expected = sample_entry(1);
  EXPECT_EQ(first_fields(ledger.rows()[0].entry), first_fields(expected));
}

TEST_F(LedgerTest, ContinuesItsChainAfterReopening) {
  make_ledger(3);
  Ledger ledger = open_or_die();
  const Hash256 head = ledger.head_hash();
  const auto row = ledger.charge(sample_entry(4));
  ASSERT_TRUE(row.has_value());
  EXPECT_EQ(row->id, 4U);
  EXPECT_EQ(row->previous, head);
  EXPECT_EQ(ledger.head_hash(), row->hash);
  EXPECT_EQ(open_or_die().rows().size(), 4U);
}

TEST_F(LedgerTest, AWriteAheadLogMovesIntoTheFileWithAllItsRows) {
  const auto read_mode = [this] {
    return SqliteDatabase::open_to_read(path_, {})->query_text("PRAGMA journal_mode").value();
  };
  make_ledger(1);
  EXPECT_EQ(read_mode(), "delete");
  const pid_t killed_writer = in_child([this] {
    Ledger ledger = open_or_die();
    if (raw_sql("PRAGMA journal_mode = WAL") != SQLITE_OK) ::_exit(1);
    ::_exit(ledger.charge(sample_entry(2)).has_value() ? 0 : 2);
  });
  ASSERT_EQ(end_of(killed_writer), 0);
  ASSERT_GT(std::filesystem::file_size(path_.string() + "-wal"), 0U);
  {
    const Ledger reader = Ledger::open_to_read(path_).value();
    EXPECT_EQ(reader.rows().size(), 2U);
    EXPECT_TRUE(
        fails_with(Ledger::open(path_, LedgerMode::must_exist, std::chrono::milliseconds{10}),
                   Errc::unavailable));
  }
  EXPECT_EQ(open_or_die().rows().size(), 2U);
  EXPECT_EQ(read_mode(), "delete");
  EXPECT_FALSE(std::filesystem::exists(path_.string() + "-wal"));
}

TEST_F(LedgerTest, AnOpenReaderFollowsAWriter) {
  Ledger writer = open_or_die();
  Ledger reader = Ledger::open_to_read(path_).value();
  ASSERT_TRUE(writer.charge(sample_entry(1)).has_value());
  ASSERT_TRUE(reader.refresh());
  EXPECT_EQ(reader.head_hash(), writer.head_hash());
}

TEST_F(LedgerTest, KeepsValuesBitByBit) {
  LedgerEntry entry = sample_entry(0);
  entry.sampling_rate = 1.0;  // an integer in a column of reals
  entry.noise_multiplier = 0.0;
  entry.clip = 5e-324;
  entry.delta = 0.1 + 0.2;
  entry.steps = max_ledger_steps;
  entry.unix_time_s = -1;
  entry.run = std::string{"zero\0inside", 11};
  entry.unit = PrivacyUnit::note;
  {
    Ledger ledger = open_or_die();
    ASSERT_TRUE(ledger.charge(entry).has_value());
  }
  Ledger ledger = open_or_die();
  EXPECT_EQ(first_fields(ledger.rows()[0].entry), first_fields(std::as_const(entry)));
}

TEST_F(LedgerTest, RefusesImpossibleEntriesAndChargesNothing) {
  Ledger ledger = open_or_die();
  LedgerEntry entry = sample_entry(1);
  entry.steps = 0;
  EXPECT_TRUE(fails_with(ledger.charge(entry), Errc::out_of_range));
  EXPECT_TRUE(open_or_die().rows().empty());
}

TEST_F(LedgerTest, ChargesNothingWhenAdmissionIsDenied) {
  Ledger ledger = open_or_die();
  ASSERT_TRUE(ledger.charge(sample_entry(1)).has_value());
  std::size_t seen = 0;
  const auto row =
      ledger.charge_if(sample_entry(2), [&](std::span<const LedgerRow> rows) -> Status {
        seen = rows.size();
        return Error{Errc::budget_exhausted, "no"};
      });
  EXPECT_TRUE(fails_with(row, Errc::budget_exhausted));
  EXPECT_EQ(seen, 1U);
  EXPECT_EQ(ledger.rows().size(), 1U);
  // The transaction was ended: the next charge works.
  EXPECT_TRUE(ledger.charge(sample_entry(2)).has_value());
}

TEST_F(LedgerTest, SeesRowsOfOtherHandlesBeforeItCharges) {
  Ledger first = open_or_die();
  Ledger second = open_or_die();
  ASSERT_TRUE(first.charge(sample_entry(1)).has_value());
  EXPECT_TRUE(second.rows().empty());
  std::size_t seen = 0;
  const auto row =
      second.charge_if(sample_entry(2), [&](std::span<const LedgerRow> rows) -> Status {
        seen = rows.size();
        return {};
      });
  ASSERT_TRUE(row.has_value());
  EXPECT_EQ(seen, 1U);
  EXPECT_EQ(row->id, 2U);
  ASSERT_TRUE(first.refresh().has_value());
  EXPECT_EQ(first.rows().size(), 2U);
}

TEST_F(LedgerTest, RefusesUpdatesAndDeletes) {
  make_ledger(2);
  EXPECT_NE(raw_sql("UPDATE entries SET steps = 1"), SQLITE_OK);
  EXPECT_NE(raw_sql("DELETE FROM entries"), SQLITE_OK);
  EXPECT_EQ(open_or_die().rows().size(), 2U);
}

TEST_F(LedgerTest, SaysThatItIsMissing) {
  EXPECT_TRUE(fails_with(reopen(), Errc::not_found));
  EXPECT_FALSE(std::filesystem::exists(path_));
}

TEST_F(LedgerTest, MakesItsFolderOrSaysWhyNot) {
  path_ = folder_ / "new" / "ledger.db";
  EXPECT_TRUE(Ledger::open(path_).has_value());
  std::ofstream{folder_ / "file"} << "x";
  path_ = folder_ / "file" / "ledger.db";
  EXPECT_TRUE(fails_with(Ledger::open(path_), Errc::io));
  path_ = folder_;  // a folder where the file should be
  EXPECT_TRUE(fails_with(Ledger::open(path_), Errc::io));
}

TEST_F(LedgerTest, LeavesNoTemporaryFiles) {
  make_ledger(1);
  EXPECT_EQ(std::distance(std::filesystem::directory_iterator{folder_}, {}), 1);
}

TEST_F(LedgerTest, RefusesGarbageEmptyAndForeignFiles) {
  for (const std::string& content :
       {std::string{}, std::string{"not a database"}, std::string(100'000, 'x')}) {
    std::ofstream{path_, std::ios::binary | std::ios::trunc} << content;
    EXPECT_TRUE(fails_with(Ledger::open(path_), Errc::malformed)) << content.size();
  }
  std::filesystem::remove(path_);
  ASSERT_EQ(raw_sql("CREATE TABLE entries(id INTEGER)"), SQLITE_OK);
  EXPECT_TRUE(fails_with(reopen(), Errc::malformed));
  ASSERT_EQ(raw_sql("PRAGMA application_id = 1213221959; PRAGMA user_version = 1"), SQLITE_OK);
  EXPECT_TRUE(fails_with(reopen(), Errc::malformed));  // the right marks, without the right tables
}

TEST_F(LedgerTest, RefusesTruncatedFiles) {
  make_ledger(40);
  const auto size = std::filesystem::file_size(path_);
  const auto copy = folder_ / "copy";
  std::filesystem::copy_file(path_, copy);
  for (const double part : {0.01, 0.3, 0.5, 0.9, 0.99}) {
    std::filesystem::copy_file(copy, path_, std::filesystem::copy_options::overwrite_existing);
    std::filesystem::resize_file(path_,
                                 static_cast<std::uintmax_t>(part * static_cast<double>(size)));
    const Error error = reopen().error();
    // Where the cut leaves whole pages, the rows that were on the others are missing.
    EXPECT_TRUE(error.code == Errc::malformed || error.code == Errc::tampered) << part;
    remove_logs();
  }
}

TEST_F(LedgerTest, RefusesANewerSchema) {
  make_ledger(1);
  ASSERT_EQ(raw_sql("PRAGMA user_version = 9"), SQLITE_OK);
  EXPECT_TRUE(fails_with(reopen(), Errc::unsupported));
  EXPECT_EQ(reopen().error().detail,
            "ledger.db" + test_support::newer_sentence(9, "versions 1 to 8"));
}

TEST_F(LedgerTest, SaysThatItIsLocked) {
  constexpr std::chrono::milliseconds patience{10};
  Ledger ledger = Ledger::open(path_, LedgerMode::create_if_missing, patience).value();
  auto other = SqliteDatabase::open(path_, {}).value();
  ASSERT_TRUE(other.execute("BEGIN IMMEDIATE"));
  EXPECT_TRUE(fails_with(ledger.charge(sample_entry(1)), Errc::unavailable));
  ASSERT_TRUE(other.execute("ROLLBACK"));
  EXPECT_TRUE(ledger.charge(sample_entry(1)).has_value());
}

}  // namespace
}  // namespace hippocrypt::privacy
