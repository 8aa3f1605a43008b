// A ledger that the first schema wrote stays readable, writable and guarded.
#include <gtest/gtest.h>

#include "base/file.hpp"
#include "privacy/ledger/guarantee.hpp"
#include "privacy/ledger/withdrawal_rows.hpp"
#include "tests/privacy/ledger/ledger_fixture.hpp"
#include "tests/support/errors.hpp"
#include "tests/support/paths.hpp"

namespace hippocrypt::privacy {
namespace {

class LedgerUpgradeTest : public LedgerTest {
 protected:
  static constexpr std::uint64_t count = 3;

  void load_sample(const std::string& name) const {
    const auto sql = read_text_file(in_source("tests/study/samples/") + name, 1U << 20);
    ASSERT_EQ(raw_sql(sql.value()), SQLITE_OK);
  }

  /// Turns a ledger of `count` rows into what schema 1 would have written.
  void make_version_1() const {
    make_ledger(count);
    std::string sql;
    LedgerRow row;
    for (std::uint64_t id = 1; id <= count; ++id) {
      row.previous = row.hash;
      row.id = id;
      row.version = 1;
      row.entry = sample_entry(id);
      row.hash = row_hash(row);
      sql += "UPDATE entries SET previous = x'" + to_hex(row.previous) + "', hash = x'" +
             to_hex(row.hash) + "' WHERE id = " + std::to_string(id) + ";";
    }
    sql += "UPDATE head SET hash = x'" + to_hex(row.hash) + "';";
    for (const char* column : {"version", "clipping", "noise", "split", "contributors", "colluders",
                               "roster", "cohorts"}) {
      sql += std::string{"ALTER TABLE entries DROP COLUMN "} + column + ";";
    }
    force_sql(sql + "PRAGMA user_version = 1;");
  }
};

TEST_F(LedgerUpgradeTest, KeepsOldRowsAndAppendsNewOnes) {
  make_version_1();
  {
    Ledger ledger = open_or_die(LedgerMode::must_exist);
    ASSERT_EQ(ledger.rows().size(), count);
    EXPECT_EQ(ledger.rows()[1].version, 1U);
    EXPECT_EQ(ledger.rows()[1].entry.noise_multiplier, sample_entry(2).noise_multiplier);
    LedgerEntry entry = sample_entry(4);
    entry.noise = NoiseKind::discrete_gaussian;
    ASSERT_TRUE(ledger.charge(entry).has_value());
  }
  const Ledger again = open_or_die(LedgerMode::must_exist);
  ASSERT_EQ(again.rows().size(), count + 1);
  EXPECT_EQ(again.rows()[0].version, 1U);
  EXPECT_EQ(again.rows()[3].version, ledger_row_version);
  EXPECT_EQ(again.rows()[3].entry.noise, NoiseKind::discrete_gaussian);
}

TEST_F(LedgerUpgradeTest, AReaderSeesOldRowsAndLeavesTheFileAsItIs) {
  make_version_1();
  const auto ledger = Ledger::open_to_read(path_);
  ASSERT_TRUE(ledger.has_value()) << to_string(ledger.error());
  EXPECT_EQ(ledger->rows().size(), count);
  EXPECT_EQ(raw_sql("SELECT noise FROM entries"), SQLITE_ERROR) << "still of schema 1";
}

TEST_F(LedgerUpgradeTest, GuardsTheNewColumnsOfOldRows) {
  make_version_1();
  { const Ledger upgraded = open_or_die(LedgerMode::must_exist); }
  ASSERT_EQ(raw_sql("UPDATE entries SET noise = 'discrete_gaussian' WHERE id = 2"), SQLITE_OK);
  EXPECT_TRUE(fails_with(reopen(), Errc::tampered, {"row 2 "}));
}

TEST_F(LedgerUpgradeTest, AnOldRowCannotClaimASplit) {
  make_version_1();
  { const Ledger upgraded = open_or_die(LedgerMode::must_exist); }
  ASSERT_EQ(raw_sql("UPDATE entries SET split = 'id_hash' WHERE id = 2"), SQLITE_OK);
  EXPECT_TRUE(fails_with(reopen(), Errc::tampered, {"row 2 "}));
}

TEST_F(LedgerUpgradeTest, AReleasedLedgerKeepsItsHashesAndTakesSharedRows) {
  load_sample("ledger_3.sql");
  LedgerEntry shared = sample_entry(1);
  shared.sharing = {18, 2};
  shared.roster.fill(9);
  ASSERT_TRUE(open_or_die().charge(shared).has_value());
  const Ledger ledger = open_or_die();
  ASSERT_EQ(ledger.rows().size(), 5U);
  EXPECT_EQ(to_hex(ledger.rows()[4].previous),
            "b251e4983099728b17d8c8c5a0fb5d993370347320d945c16f35b12d4d642188");
  EXPECT_EQ(ledger.rows()[4].entry.sharing, shared.sharing);
  EXPECT_EQ(ledger.rows()[4].entry.roster, shared.roster);
  EXPECT_FALSE(guarantee_of(ledger.rows().first(4), 1e-5).collusion);
  // Earlier releases refuse any version above 3.
  EXPECT_EQ(SqliteDatabase::open(path_, {}).value().query_integer("PRAGMA user_version").value(),
            8);
  force_sql("UPDATE entries SET contributors = 3 WHERE id = 1");
  EXPECT_TRUE(fails_with(reopen(), Errc::tampered, {"row 1 "}));
}

TEST_F(LedgerUpgradeTest, ASharedRowCannotPassForAnOrdinaryOne) {
  load_sample("ledger_4.sql");
  EXPECT_EQ(open_or_die().rows()[0].entry.sharing, (NoiseSharing{3, 1}));
  force_sql("UPDATE entries SET contributors = 0, colluders = 0");
  EXPECT_TRUE(fails_with(reopen(), Errc::tampered, {"row 1 "}));
}

TEST_F(LedgerUpgradeTest, ARowCannotMoveToAnotherCohortOrLimit) {
  load_sample("ledger_5.sql");
  EXPECT_EQ(open_or_die().rows()[1].entry.cohorts, (std::vector<CohortLimit>{{"2025", 4}}));
  force_sql("UPDATE entries SET cohorts = '2026=4' WHERE id = 2");
  EXPECT_TRUE(fails_with(reopen(), Errc::tampered, {"row 2 "}));
}

TEST_F(LedgerUpgradeTest, AWithdrawalChargesNothingAndCannotMoveToAnotherPatient) {
  load_sample("ledger_6.sql");
  {
    Ledger ledger = open_or_die();
    ASSERT_EQ(withdrawn_ids(ledger.rows()).size(), 1U);
    const double spent = guarantee_of(ledger.rows(), 1e-5).epsilon;
    const std::vector<std::uint64_t> ids{2, 3, 4, 5, 6};
    ASSERT_TRUE(
        ledger.charge_all(withdrawal_entries(ledger.rows(), {"anna", 77, "1"}, ids)).has_value());
    EXPECT_EQ(guarantee_of(ledger.rows(), 1e-5).epsilon, spent);
  }
  const std::vector<std::uint64_t> known = withdrawn_ids(open_or_die().rows());
  EXPECT_EQ(std::vector(known.begin(), known.end() - 1),
            (std::vector<std::uint64_t>{2, 3, 4, 5, 6}));
  EXPECT_EQ(withdrawal_times(open_or_die().rows()).back(), 77);
  force_sql("UPDATE entries SET dataset = zeroblob(32) WHERE id = 2");
  EXPECT_TRUE(fails_with(reopen(), Errc::tampered, {"row 2 "}));
}

TEST_F(LedgerUpgradeTest, AllPhasesOfAnOutputAdapterAreChargedAlikeAndKeepTheirNames) {
  load_sample("ledger_7.sql");
  {
    const Ledger ledger = open_or_die();
    EXPECT_EQ(ledger.rows()[0].entry.mechanism, Mechanism::token_count_gaussian);
    EXPECT_EQ(ledger.rows()[1].entry.mechanism, Mechanism::second_moment_gaussian);
    std::vector<LedgerRow> as_gradients{ledger.rows().begin(), ledger.rows().end()};
    for (LedgerRow& row : as_gradients) row.entry.mechanism = Mechanism::poisson_sampled_gaussian;
    EXPECT_EQ(guarantee_of(ledger.rows(), 1e-5).epsilon, guarantee_of(as_gradients, 1e-5).epsilon);
  }
  force_sql("UPDATE entries SET mechanism = 'poisson_sampled_gaussian' WHERE id = 1");
  EXPECT_TRUE(fails_with(reopen(), Errc::tampered, {"row 1 "}));
}

TEST_F(LedgerUpgradeTest, ARowCannotLoseItsCollusionLimit) {
  load_sample("ledger_8.sql");
  EXPECT_EQ(open_or_die().rows()[0].entry.cohorts, (std::vector<CohortLimit>{{"first", 8, 20}}));
  force_sql("UPDATE entries SET cohorts = 'first=8' WHERE id = 1");
  EXPECT_TRUE(fails_with(reopen(), Errc::tampered, {"row 1 "}));
}

TEST_F(LedgerUpgradeTest, AnOldRowCannotLeaveTheFirstCohort) {
  load_sample("ledger_4.sql");
  open_or_die();
  force_sql("UPDATE entries SET cohorts = '2025=8' WHERE id = 1");
  EXPECT_TRUE(fails_with(reopen(), Errc::tampered, {"row 1 "}));
}

TEST_F(LedgerUpgradeTest, StillSeesDamageInOldRows) {
  make_version_1();
  ASSERT_EQ(raw_sql("UPDATE entries SET steps = 9 WHERE id = 2"), SQLITE_OK);
  EXPECT_TRUE(fails_with(reopen(), Errc::tampered));
}

}  // namespace
}  // namespace hippocrypt::privacy
