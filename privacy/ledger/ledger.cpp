#include "privacy/ledger/ledger.hpp"

#include <algorithm>
#include <optional>
#include <string>
#include <utility>

#include <fmt/core.h>

#include "base/sqlite/sqlite_file.hpp"
#include "privacy/ledger/schema.hpp"

namespace hippocrypt::privacy {
namespace {

// One row of `head` names the last row of `entries`, so that rows cut from the end are missed. The
// triggers stop mistakes, not attackers.
constexpr const char* ledger_tables = R"sql(
BEGIN IMMEDIATE;
CREATE TABLE entries(
  id INTEGER PRIMARY KEY, run TEXT NOT NULL, hospital TEXT NOT NULL, round INTEGER NOT NULL,
  dataset BLOB NOT NULL, unit TEXT NOT NULL, relation TEXT NOT NULL, mechanism TEXT NOT NULL,
  sampler TEXT NOT NULL, sampling_rate REAL NOT NULL, noise_multiplier REAL NOT NULL,
  clip REAL NOT NULL, steps INTEGER NOT NULL, delta REAL NOT NULL,
  overflow_probability REAL NOT NULL, noise_source TEXT NOT NULL, unix_time_s INTEGER NOT NULL,
  software_version TEXT NOT NULL, previous BLOB NOT NULL, hash BLOB NOT NULL,
  version INTEGER NOT NULL DEFAULT 1, clipping TEXT NOT NULL DEFAULT 'flat',
  noise TEXT NOT NULL DEFAULT 'gaussian_doubles', split TEXT NOT NULL DEFAULT 'unknown',
  contributors INTEGER NOT NULL DEFAULT 0, colluders INTEGER NOT NULL DEFAULT 0,
  roster BLOB NOT NULL
  DEFAULT x'0000000000000000000000000000000000000000000000000000000000000000',
  cohorts TEXT NOT NULL DEFAULT '') STRICT;
CREATE TABLE head(only INTEGER PRIMARY KEY CHECK (only = 0), rows INTEGER NOT NULL,
  hash BLOB NOT NULL) STRICT;
INSERT INTO head VALUES (0, 0, zeroblob(32));
CREATE TRIGGER entries_never_change BEFORE UPDATE ON entries
  BEGIN SELECT RAISE(ABORT, 'the privacy ledger is append-only'); END;
CREATE TRIGGER entries_never_go BEFORE DELETE ON entries
  BEGIN SELECT RAISE(ABORT, 'the privacy ledger is append-only'); END;
PRAGMA application_id = 1213221959;
PRAGMA user_version = 8;
COMMIT;
)sql";

// Schema 1 had no columns for clipping and noise. Its rows keep their hashes: `version` says that
// these do not cover the new columns, which must then hold the defaults.
constexpr const char* from_schema_1 = R"sql(
ALTER TABLE entries ADD COLUMN version INTEGER NOT NULL DEFAULT 1;
ALTER TABLE entries ADD COLUMN clipping TEXT NOT NULL DEFAULT 'flat';
ALTER TABLE entries ADD COLUMN noise TEXT NOT NULL DEFAULT 'gaussian_doubles';
PRAGMA user_version = 2;
)sql";
constexpr const char* from_schema_2 = R"sql(
ALTER TABLE entries ADD COLUMN split TEXT NOT NULL DEFAULT 'unknown';
PRAGMA user_version = 3;
)sql";
constexpr const char* from_schema_3 = R"sql(
ALTER TABLE entries ADD COLUMN contributors INTEGER NOT NULL DEFAULT 0;
ALTER TABLE entries ADD COLUMN colluders INTEGER NOT NULL DEFAULT 0;
ALTER TABLE entries ADD COLUMN roster BLOB NOT NULL
  DEFAULT x'0000000000000000000000000000000000000000000000000000000000000000';
PRAGMA user_version = 4;
)sql";
constexpr const char* from_schema_4 = R"sql(
ALTER TABLE entries ADD COLUMN cohorts TEXT NOT NULL DEFAULT '';
PRAGMA user_version = 5;
)sql";
// Schema 6 has the same columns. An earlier release would take its withdrawals for damage.
constexpr const char* from_schema_5 = "PRAGMA user_version = 6;";
// So has schema 7, which adds the mechanisms of an output adapter.
constexpr const char* from_schema_6 = "PRAGMA user_version = 7;";
// So has schema 8, whose cohorts may have a second limit.
constexpr const char* from_schema_7 = "PRAGMA user_version = 8;";

constexpr Schema ledger_schema{
    .application_id = 0x48504c47,  // "HPLG"
    .version = 8,
    .from_version_1 = from_schema_1,
    .from_version_2 = from_schema_2,
    .from_version_3 = from_schema_3,
    .from_version_4 = from_schema_4,
    .from_version_5 = from_schema_5,
    .from_version_6 = from_schema_6,
    .from_version_7 = from_schema_7,
    .refusal = "is not a privacy ledger, or was cut short; restore the ledger from a backup"};
static_assert(ledger_schema.application_id == 1213221959);

constexpr const char* select_after =
    "SELECT id, run, hospital, round, dataset, unit, relation, mechanism, sampler, sampling_rate, "
    "noise_multiplier, clip, steps, delta, overflow_probability, noise_source, unix_time_s, "
    "software_version, previous, hash, version, clipping, noise, split, contributors, colluders, "
    "roster, cohorts FROM entries WHERE id > ? ORDER BY id";
constexpr const char* insert_row =
    "INSERT INTO entries VALUES (?,?,?,?,?,?,?,?,?,?,?,?,?,?,?,?,?,?,?,?,?,?,?,?,?,?,?,?)";

/// The fields of a row in the order of the columns.
template <class Row>
auto columns_of(Row& row) {
  return std::tuple_cat(std::tie(row.id), first_fields(row.entry),
                        std::tie(row.previous, row.hash, row.version, row.entry.clipping,
                                 row.entry.noise, row.entry.split, row.entry.sharing.contributors,
                                 row.entry.sharing.colluders, row.entry.roster, row.entry.cohorts));
}

Error tampered(const std::string& name, std::uint64_t row, const std::string& reason) {
  return {Errc::tampered,
          fmt::format("row {} of {} {}; the account can no longer be trusted: restore the ledger "
                      "from a backup and do not train on its data until then",
                      row, name, reason)};
}

/// Reads the columns of one row one after another, and notes a missing or mistyped one and a name
/// that nothing has.
class RowReader {
 public:
  explicit RowReader(const SqliteStatement& statement) : statement_{statement} {}
  void read(std::uint64_t& field) { take(statement_.integer(column_++), field); }
  void read(std::int64_t& field) { take(statement_.integer(column_++), field); }
  void read(std::uint32_t& field) {
    std::uint64_t stored = 0;
    read(stored);
    field = static_cast<std::uint32_t>(stored);
    is_complete_ = is_complete_ && field == stored;
  }
  void read(double& field) { take(statement_.real(column_++), field); }
  void read(std::string& field) { take(statement_.text(column_++), field); }
  void read(Hash256& field) { take(statement_.hash(column_++), field); }
  void read(PrivacyUnit& field) { choose(privacy_unit_names, field); }
  void read(NeighbouringRelation& field) { choose(relation_names, field); }
  void read(Mechanism& field) { choose(mechanism_names, field); }
  void read(Clipping& field) { choose(clipping_names, field); }
  void read(NoiseKind& field) { choose(noise_names, field); }
  void read(PatientSplit& field) { choose(split_names, field); }
  void read(std::vector<CohortLimit>& field) {
    std::string text;
    read(text);
    take(parse_cohort_limits(text), field);
  }
  bool is_complete() const { return is_complete_; }
  bool is_known() const { return is_known_; }

 private:
  template <class Stored, class Field>
  void take(std::optional<Stored> value, Field& field) {
    is_complete_ = is_complete_ && value.has_value();
    if (value) field = static_cast<Field>(std::move(*value));
  }
  template <class Enum>
  void choose(std::span<const char* const> names, Enum& field) {
    std::string name;
    read(name);
    const auto found = std::find(names.begin(), names.end(), name);
    is_known_ = is_known_ && found != names.end();
    if (found != names.end()) field = static_cast<Enum>(found - names.begin());
  }
  const SqliteStatement& statement_;
  int column_ = 0;
  bool is_complete_ = true;
  bool is_known_ = true;
};

/// The row that must follow `before` rows ending in `previous`. Units, relations and mechanisms
/// that this version does not know come with a newer schema version, so an unknown one in this
/// schema is damage.
Result<LedgerRow> read_row(const SqliteStatement& statement, const std::string& name,
                           std::uint64_t before, const Hash256& previous) {
  RowReader reader{statement};
  LedgerRow row;
  std::apply([&](auto&... field) { (reader.read(field), ...); }, columns_of(row));
  const std::uint64_t expected = before + 1;
  if (row.id != expected) return tampered(name, expected, "is missing");
  if (!reader.is_complete()) return tampered(name, expected, "has a field of the wrong kind");
  if (!reader.is_known()) {
    return tampered(name, expected,
                    "names a unit, relation, mechanism, clipping or noise that does not exist");
  }
  const LedgerEntry defaults;
  const bool is_as_version_1 = row.entry.clipping == defaults.clipping &&
                               row.entry.noise == defaults.noise && row.version == 1;
  const bool is_as_version_2 =
      row.entry.split == defaults.split && (is_as_version_1 || row.version == 2);
  const bool is_as_version_3 = row.entry.sharing == defaults.sharing &&
                               row.entry.roster == defaults.roster &&
                               (is_as_version_2 || row.version == 3);
  const bool is_as_earlier = row.entry.cohorts.empty() && (is_as_version_3 || row.version == 4);
  if (row.version != ledger_row_version && !is_as_earlier) {
    return tampered(name, expected, "has a version that this schema does not know");
  }
  if (row.previous != previous) return tampered(name, expected, "does not follow the row before");
  if (row.hash != row_hash(row)) return tampered(name, expected, "does not match its hash");
  if (!row.entry.check().has_value()) return tampered(name, expected, "holds impossible values");
  return row;
}

Status create_ledger_tables(SqliteDatabase& database) { return database.execute(ledger_tables); }

/// Errors: io.
Result<bool> ledger_exists(const std::filesystem::path& path) {
  std::error_code error;
  const bool exists = std::filesystem::exists(path, error);
  if (!error) return exists;
  return Error{Errc::io, fmt::format("{} cannot be accessed ({}); check the folder's permissions",
                                     path.filename().string(), error.message())};
}

Error missing(const std::filesystem::path& path) {
  return {Errc::not_found, fmt::format("the privacy ledger {} is missing; without it the spent "
                                       "budget is unknown, so restore it from a backup",
                                       path.filename().string())};
}

}  // namespace

Status Ledger::read_new_rows() {
  HIPPOCRYPT_TRY(auto statement, database_.prepare(select_after));
  statement.bind(static_cast<std::uint64_t>(rows_.size()));
  while (true) {
    HIPPOCRYPT_TRY(const bool has_row, statement.step());
    if (!has_row) break;
    if (rows_.size() >= max_ledger_rows) {
      return Error{Errc::limit_exceeded,
                   fmt::format("{} holds more than {} rows; a ledger this long is not supported",
                               name_, max_ledger_rows)};
    }
    HIPPOCRYPT_TRY(LedgerRow row, read_row(statement, name_, rows_.size(), head_hash()));
    rows_.push_back(std::move(row));
  }
  return check_head();
}

Status Ledger::check_head() {
  HIPPOCRYPT_TRY(auto statement, database_.prepare("SELECT rows, hash FROM head"));
  HIPPOCRYPT_TRY(const bool has_row, statement.step());
  const std::optional<std::int64_t> count = has_row ? statement.integer(0) : std::nullopt;
  const std::optional<Hash256> hash = has_row ? statement.hash(1) : std::nullopt;
  if (!count || !hash || static_cast<std::uint64_t>(*count) < rows_.size()) {
    return tampered(name_, rows_.size(), "is not known to the ledger's head");
  }
  if (static_cast<std::uint64_t>(*count) > rows_.size()) {
    return tampered(name_, rows_.size() + 1, "is missing");
  }
  if (*hash != head_hash()) {
    return tampered(name_, rows_.size(), "does not match the ledger's head");
  }
  return {};
}

Status Ledger::append(const LedgerRow& row) {
  const auto insert = [&](const auto&... field) {
    return database_.run(insert_row, as_stored(field)...);
  };
  HIPPOCRYPT_TRY_VOID(std::apply(insert, columns_of(row)));
  return database_.run("UPDATE head SET rows = ?, hash = ? WHERE only = 0", row.id, row.hash);
}

Result<LedgerRow> Ledger::charge_inside(const LedgerEntry& entry, const Admission& admit) {
  HIPPOCRYPT_TRY_VOID(read_new_rows());
  if (rows_.size() >= max_ledger_rows) {
    return Error{Errc::limit_exceeded,
                 fmt::format("{} is full ({} rows); no more rounds can be charged to it", name_,
                             max_ledger_rows)};
  }
  if (admit) HIPPOCRYPT_TRY_VOID(admit(rows_));
  LedgerRow row;
  row.id = rows_.size() + 1;
  row.entry = entry;
  row.previous = head_hash();
  row.hash = row_hash(row);
  HIPPOCRYPT_TRY_VOID(append(row));
  return row;
}

Result<Ledger> Ledger::open(const std::filesystem::path& path, LedgerMode mode,
                            std::chrono::milliseconds patience) {
  HIPPOCRYPT_TRY(const bool exists, ledger_exists(path));
  if (!exists && mode == LedgerMode::must_exist) return missing(path);
  if (!exists) HIPPOCRYPT_TRY_VOID(create_sqlite_file(path, create_ledger_tables));
  HIPPOCRYPT_TRY(auto database, SqliteDatabase::open(path, {.patience = patience}));
  const std::string name = path.filename().string();
  HIPPOCRYPT_TRY_VOID(ledger_schema.check(database, name));
  HIPPOCRYPT_TRY_VOID(ledger_schema.upgrade(database));
  Ledger ledger{std::move(database), name};
  HIPPOCRYPT_TRY_VOID(ledger.refresh());
  return ledger;
}

Result<Ledger> Ledger::open_to_read(const std::filesystem::path& path,
                                    std::chrono::milliseconds patience) {
  HIPPOCRYPT_TRY(const bool exists, ledger_exists(path));
  if (!exists) return missing(path);
  HIPPOCRYPT_TRY(auto database, SqliteDatabase::open_to_read(path, {.patience = patience}));
  const std::string name = path.filename().string();
  HIPPOCRYPT_TRY_VOID(ledger_schema.check(database, name));
  HIPPOCRYPT_TRY(const bool is_older, ledger_schema.is_older(database));
  if (is_older) {
    HIPPOCRYPT_TRY(database, SqliteDatabase::open_copy(path, {.patience = patience}));
    HIPPOCRYPT_TRY_VOID(ledger_schema.upgrade(database));
  }
  Ledger ledger{std::move(database), name};
  HIPPOCRYPT_TRY_VOID(ledger.refresh());
  return ledger;
}

Result<Ledger> Ledger::in_memory() {
  HIPPOCRYPT_TRY(auto database, SqliteDatabase::open(":memory:", {}));
  HIPPOCRYPT_TRY_VOID(create_ledger_tables(database));
  return Ledger{std::move(database), "the audit's ledger"};
}

Result<LedgerRow> Ledger::charge(const LedgerEntry& entry) { return charge_if(entry, nullptr); }

Result<LedgerRow> Ledger::charge_if(const LedgerEntry& entry, const Admission& admit) {
  HIPPOCRYPT_TRY_VOID(entry.check());
  LedgerRow row;
  HIPPOCRYPT_TRY_VOID(database_.in_transaction([&]() -> Status {
    HIPPOCRYPT_TRY(row, charge_inside(entry, admit));
    return {};
  }));
  rows_.push_back(row);
  return row;
}

Status Ledger::charge_all(std::span<const LedgerEntry> entries) {
  for (const LedgerEntry& entry : entries) HIPPOCRYPT_TRY_VOID(entry.check());
  const std::size_t known_rows = rows_.size();
  Status charged = database_.in_transaction([&]() -> Status {
    for (const LedgerEntry& entry : entries) {
      HIPPOCRYPT_TRY(LedgerRow row, charge_inside(entry, nullptr));
      rows_.push_back(std::move(row));
    }
    return {};
  });
  if (!charged) rows_.resize(known_rows);
  return charged;
}

Status Ledger::refresh() {
  // One read transaction: the rows and the head belong to the same moment.
  HIPPOCRYPT_TRY_VOID(database_.execute("BEGIN"));
  Status read = read_new_rows();
  Status ended = database_.execute("ROLLBACK");
  HIPPOCRYPT_TRY_VOID(std::move(read));
  return ended;
}

}  // namespace hippocrypt::privacy
