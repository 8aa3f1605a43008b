#pragma once
// Internal to app/inference/review: the tables of a review file, and how their rows are read.

#include <nlohmann/json.hpp>

#include "base/sqlite/sqlite.hpp"
#include "clinical/review/case_store.hpp"
#include "federation/common/versioned_json.hpp"

namespace hippocrypt::app {

inline constexpr SqliteDatabase::Options review_file_options{
    .largest_value_bytes = std::size_t{1} << 29,
    .cache_kib = 8192,
    .kind = "review queue",
    .caches_statements = true};

inline constexpr std::int64_t review_file_version = 2;

/// Version 1 had this table too, with one row.
inline constexpr const char* model_schema = "CREATE TABLE model (body TEXT NOT NULL)";

/// A row of `cases` is one version of a case's text. It is narrow, so that a search reads little,
/// and `bodies` has the rest. `places` links each version to the case that owns it.
inline constexpr const char* case_schema = R"(
  PRAGMA user_version = 2;
  CREATE TABLE about (body TEXT NOT NULL);
  CREATE TABLE cases (id INTEGER PRIMARY KEY, text_id TEXT NOT NULL UNIQUE, patient TEXT NOT NULL,
                      state INTEGER DEFAULT 0, is_check INTEGER, is_changed INTEGER,
                      is_decided INTEGER, shown INTEGER DEFAULT 0, fields TEXT, words TEXT);
  CREATE INDEX cases_by_turn ON cases (state, shown);
  CREATE INDEX cases_by_state ON cases (state, is_check, is_changed);
  CREATE TABLE bodies (id INTEGER PRIMARY KEY, body TEXT NOT NULL);
  CREATE TABLE keys (key TEXT PRIMARY KEY, id INTEGER NOT NULL) WITHOUT ROWID;
  CREATE TABLE places (name TEXT, owner TEXT, id INTEGER, is_current INTEGER NOT NULL,
                       PRIMARY KEY (name, owner, id)) WITHOUT ROWID;
  CREATE INDEX places_by_owner ON places (owner);
  CREATE INDEX places_by_id ON places (id);
  CREATE TABLE decisions (serial INTEGER PRIMARY KEY AUTOINCREMENT, id INTEGER NOT NULL,
                          is_migrated INTEGER NOT NULL, body TEXT NOT NULL);
  CREATE INDEX decisions_by_id ON decisions (id);
  CREATE TABLE withdrawn (hash TEXT PRIMARY KEY) WITHOUT ROWID;)";

/// Makes room for these tables in a file of version 1.
inline constexpr const char* set_version_1_aside = "ALTER TABLE cases RENAME TO cases_1";

/// The column `state` has these. A replaced text, and one that no longer needs a review, is idle.
inline constexpr std::int64_t state_idle = 0, state_waiting = 1, state_reviewed = 2;

/// Opens a file of any known version. Errors: unsupported, those of SqliteDatabase.
Result<SqliteDatabase> open_review_file(const std::filesystem::path& file);
/// Creates a file without cases and scores, unless another process was faster. Errors: io.
Status create_review_file(const std::filesystem::path& file, const StoreDescription& about);

inline std::string review_text(const nlohmann::json& value) {
  return value.dump(-1, ' ', false, nlohmann::json::error_handler_t::replace);
}

template <class Value>
Result<Value> review_value(const std::optional<std::string>& text) {
  return federation::decode_json(text.value_or(""), "the review queue",
                                 {1, review_file_options.largest_value_bytes, 8,
                                  " is damaged; restore it from a backup", true},
                                 [](const nlohmann::json& json) { return json.get<Value>(); });
}

using TakeRow = std::function<Status(const SqliteStatement& row)>;

template <class... Parameters>
Status for_each_row(SqliteDatabase& database, const TakeRow& take, const char* sql,
                    const Parameters&... parameters) {
  HIPPOCRYPT_TRY(auto rows, database.prepare(sql));
  (rows.bind(parameters), ...);
  for (;;) {
    HIPPOCRYPT_TRY(const bool has_row, rows.step());
    if (!has_row) return {};
    HIPPOCRYPT_TRY_VOID(take(rows));
  }
}

/// Returns the first column of all rows.
template <class... Parameters>
Result<std::vector<std::int64_t>> query_integers(SqliteDatabase& database, const char* sql,
                                                 const Parameters&... parameters) {
  std::vector<std::int64_t> all;
  const auto take = [&all](const SqliteStatement& row) {
    all.push_back(row.integer(0).value_or(0));
    return Status{};
  };
  HIPPOCRYPT_TRY_VOID(for_each_row(database, take, sql, parameters...));
  return all;
}

}  // namespace hippocrypt::app
