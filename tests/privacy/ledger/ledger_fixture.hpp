#pragma once
// A folder for one test, an entry to charge, raw SQL for what the ledger itself never does, and
// processes beside the test.

#include <sys/wait.h>
#include <unistd.h>

#include <filesystem>
#include <functional>
#include <string>
#include <vector>

#include <gtest/gtest.h>
#include <sqlite3.h>

#include "privacy/ledger/ledger.hpp"
#include "tests/support/temporary_folder.hpp"

namespace hippocrypt::privacy {

inline LedgerEntry sample_entry(std::uint64_t round) {
  LedgerEntry entry;
  entry.run = "run-1";
  entry.hospital = "st-elsewhere";
  entry.round = round;
  entry.dataset.fill(7);
  entry.sampler = "system_random";
  entry.sampling_rate = 0.02;
  entry.noise_multiplier = 1.1;
  entry.clip = 0.5;
  entry.steps = 10;
  entry.delta = 1e-5;
  entry.overflow_probability = 1e-12;
  entry.noise_source = "system_random";
  entry.unix_time_s = 1'700'000'000 + static_cast<std::int64_t>(round);
  entry.software_version = "0.1.0";
  return entry;
}

/// Runs `body` in a child process that never returns from it.
inline pid_t in_child(const std::function<void()>& body) {
  const pid_t child = ::fork();
  if (child == 0) {
    body();
    ::_exit(99);
  }
  return child;
}

/// Waits for the child: its exit code, or minus the signal that ended it.
inline int end_of(pid_t child) {
  int status = 0;
  EXPECT_EQ(::waitpid(child, &status, 0), child);
  return WIFSIGNALED(status) ? -WTERMSIG(status) : WEXITSTATUS(status);
}

class LedgerTest : public ::testing::Test {
 protected:
  Ledger open_or_die(LedgerMode mode = LedgerMode::create_if_missing) const {
    return Ledger::open(path_, mode).value();
  }

  /// Makes a closed ledger with rows 1 to `count`.
  void make_ledger(std::uint64_t count) const {
    Ledger ledger = open_or_die();
    for (std::uint64_t round = 1; round <= count; ++round) {
      ASSERT_TRUE(ledger.charge(sample_entry(round)).has_value());
    }
  }

  /// Runs SQL without any of the ledger's care. Returns SQLite's status.
  int raw_sql(const std::string& sql) const {
    sqlite3* database = nullptr;
    EXPECT_EQ(sqlite3_open(path_.c_str(), &database), SQLITE_OK);
    const int status = sqlite3_exec(database, sql.c_str(), nullptr, nullptr, nullptr);
    sqlite3_close(database);
    return status;
  }

  /// Edits that the triggers would stop.
  void force_sql(const std::string& sql) const {
    ASSERT_EQ(raw_sql("DROP TRIGGER entries_never_change; DROP TRIGGER entries_never_go; " + sql),
              SQLITE_OK);
  }

  Result<Ledger> reopen() const { return Ledger::open(path_, LedgerMode::must_exist); }

  /// Removes what SQLite keeps beside the ledger.
  void remove_logs() const { std::filesystem::remove(path_.string() + "-journal"); }

  test_support::TemporaryFolder temporary_;
  std::filesystem::path folder_ = temporary_.path();
  std::filesystem::path path_ = folder_ / "ledger.db";
};

}  // namespace hippocrypt::privacy
