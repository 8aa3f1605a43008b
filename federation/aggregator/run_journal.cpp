#include "federation/aggregator/run_journal.hpp"

#include "federation/journal/journal_file.hpp"

namespace hippocrypt::federation {
namespace {

constexpr std::uint32_t kept_every = 10;

constexpr const char* journal_schema =
    "CREATE TABLE state (only INTEGER PRIMARY KEY CHECK (only = 0), round INTEGER NOT NULL,"
    " strategy BLOB);"  // NULL: empty
    "CREATE TABLE closed (only INTEGER PRIMARY KEY CHECK (only = 0), summary BLOB NOT NULL);"
    "CREATE TABLE attempt (only INTEGER PRIMARY KEY CHECK (only = 0), round INTEGER NOT NULL,"
    " attempt INTEGER NOT NULL);"
    "CREATE TABLE participant (position INTEGER PRIMARY KEY, name TEXT NOT NULL);"
    "CREATE TABLE entry (position INTEGER PRIMARY KEY, kind INTEGER NOT NULL, body BLOB);";

/// A stored journal may lack this table.
constexpr const char* summary_schema =
    "CREATE TABLE IF NOT EXISTS round_summary (round INTEGER PRIMARY KEY, summary BLOB NOT NULL)";

constexpr JournalFormat format{"run's journal", 1, journal_schema, std::size_t{1} << 30};

Status keep_summary(SqliteDatabase& database, const std::optional<RoundSummary>& summary) {
  if (!summary) return {};
  const Bytes bytes = encode(*summary);
  return database.run("INSERT OR REPLACE INTO closed VALUES (0, ?)", ByteView{bytes});
}

Result<RoundSummary> summary_of(const SqliteStatement& row) {
  const Bytes summary = row.blob(0).value_or(Bytes{});
  HIPPOCRYPT_TRY(const auto frame, protocol::open_stored_frame(summary));
  return federation::decode<RoundSummary>(frame);
}

Status forget_attempt(SqliteDatabase& database) {
  return database.execute("DELETE FROM attempt; DELETE FROM participant; DELETE FROM entry");
}

std::uint32_t number(const SqliteStatement& row, int column) {
  return static_cast<std::uint32_t>(row.integer(column).value_or(0));
}

Status load_attempt(SqliteDatabase& database, SavedRun& saved) {
  HIPPOCRYPT_TRY(auto attempt, database.prepare("SELECT round, attempt FROM attempt"));
  HIPPOCRYPT_TRY(const bool is_open, attempt.step());
  if (!is_open) return {};
  saved.attempt = PersistAttempt{number(attempt, 0), number(attempt, 1), {}, {}};
  HIPPOCRYPT_TRY(auto names, database.prepare("SELECT name FROM participant ORDER BY position"));
  while (true) {
    HIPPOCRYPT_TRY(const bool row, names.step());
    if (!row) break;
    saved.attempt->participants.push_back(names.text(0).value_or(""));
  }
  HIPPOCRYPT_TRY(auto entries, database.prepare("SELECT kind, body FROM entry ORDER BY position"));
  while (true) {
    HIPPOCRYPT_TRY(const bool row, entries.step());
    if (!row) return {};
    saved.entries.push_back({saved.attempt->round, saved.attempt->attempt, number(entries, 0),
                             entries.blob(1).value_or(Bytes{})});
  }
}

}  // namespace

Result<RunJournal> RunJournal::open(const std::filesystem::path& run_folder,
                                    const std::vector<Setting>& settings) {
  HIPPOCRYPT_TRY(auto database, open_journal(file_in(run_folder), format, settings));
  HIPPOCRYPT_TRY_VOID(database.execute(summary_schema));
  return RunJournal{std::move(database), RunStore{run_folder}};
}

std::filesystem::path RunJournal::file_in(const std::filesystem::path& run_folder) {
  return run_folder / "aggregator" / "journal.sqlite";
}

Result<std::vector<Setting>> RunJournal::settings_in(const std::filesystem::path& run_folder) {
  return journal_settings(file_in(run_folder));
}

Result<std::vector<RoundSummary>> RunJournal::summaries_in(const std::filesystem::path& run_folder,
                                                           std::uint32_t first,
                                                           std::uint32_t last) {
  HIPPOCRYPT_TRY(
      auto database,
      SqliteDatabase::open_to_read(
          file_in(run_folder), {.largest_value_bytes = format.largest_bytes, .kind = format.kind}));
  HIPPOCRYPT_TRY(
      const auto tables,
      database.query_integer("SELECT count(*) FROM sqlite_master WHERE name = 'round_summary'"));
  std::vector<RoundSummary> summaries;
  if (tables == 0) return summaries;
  HIPPOCRYPT_TRY(
      auto select,
      database.prepare(
          "SELECT summary FROM round_summary WHERE round BETWEEN ? AND ? ORDER BY round"));
  select.bind(std::uint64_t{first});
  select.bind(std::uint64_t{last});
  while (true) {
    HIPPOCRYPT_TRY(const bool row, select.step());
    if (!row) return summaries;
    HIPPOCRYPT_TRY(summaries.emplace_back(), summary_of(select));
  }
}

Result<std::uint32_t> RunJournal::closed_rounds() {
  HIPPOCRYPT_TRY(auto state, database_.prepare("SELECT round FROM state"));
  HIPPOCRYPT_TRY(const bool is_begun, state.step());
  return is_begun ? number(state, 0) : 0U;
}

Result<std::optional<SavedRun>> RunJournal::load() {
  HIPPOCRYPT_TRY(auto state, database_.prepare("SELECT round, strategy FROM state"));
  HIPPOCRYPT_TRY(const bool is_begun, state.step());
  if (!is_begun) return std::optional<SavedRun>{};
  SavedRun saved;
  saved.round = number(state, 0);
  saved.strategy_state = state.blob(1).value_or(Bytes{});
  HIPPOCRYPT_TRY(saved.global, store_.load_global(saved.round));
  HIPPOCRYPT_TRY_VOID(load_attempt(database_, saved));
  HIPPOCRYPT_TRY(auto closed, database_.prepare("SELECT summary FROM closed"));
  HIPPOCRYPT_TRY(const bool has_closed, closed.step());
  if (has_closed) {
    HIPPOCRYPT_TRY(saved.last_closed, summary_of(closed));
  }
  return std::optional<SavedRun>{std::move(saved)};
}

Status RunJournal::keep(const PersistGlobal& effect) {
  // `finish` takes the newest vector even if its round was not committed, and needs its summary.
  if (effect.summary) {
    const Bytes summary = encode(*effect.summary);
    HIPPOCRYPT_TRY_VOID(database_.run("INSERT OR REPLACE INTO round_summary VALUES (?, ?)",
                                      std::uint64_t{effect.round}, ByteView{summary}));
  }
  HIPPOCRYPT_TRY_VOID(store_.save_global(effect.round, effect.values));
  const auto write = [&]() -> Status {
    HIPPOCRYPT_TRY_VOID(database_.run("INSERT OR REPLACE INTO state VALUES (0, ?, ?)",
                                      std::uint64_t{effect.round},
                                      ByteView{effect.strategy_state}));
    HIPPOCRYPT_TRY_VOID(keep_summary(database_, effect.summary));
    return forget_attempt(database_);
  };
  HIPPOCRYPT_TRY_VOID(database_.in_transaction(write));
  if (effect.round >= 2 && (effect.round - 2) % kept_every != 0) {
    store_.forget_global(effect.round - 2);
  }
  return {};
}

Status RunJournal::keep(const PersistAttempt& effect) {
  return database_.in_transaction([&]() -> Status {
    HIPPOCRYPT_TRY_VOID(forget_attempt(database_));
    HIPPOCRYPT_TRY_VOID(database_.run("INSERT INTO attempt VALUES (0, ?, ?)",
                                      std::uint64_t{effect.round}, std::uint64_t{effect.attempt}));
    for (std::size_t i = 0; i < effect.participants.size(); ++i) {
      HIPPOCRYPT_TRY_VOID(database_.run("INSERT INTO participant VALUES (?, ?)", std::uint64_t{i},
                                        std::string_view{effect.participants[i]}));
    }
    return keep_summary(database_, effect.voided);
  });
}

Status RunJournal::keep(const PersistEntry& effect) {
  return database_.run("INSERT INTO entry (kind, body) VALUES (?, ?)",
                       std::uint64_t{effect.entry.kind}, ByteView{effect.entry.body});
}

}  // namespace hippocrypt::federation
