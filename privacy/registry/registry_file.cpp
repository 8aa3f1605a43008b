#include "privacy/registry/registry_file.hpp"

#include <sys/stat.h>

#include <algorithm>
#include <cerrno>
#include <chrono>
#include <cstring>
#include <sstream>

#include <fmt/core.h>

#include "base/file.hpp"
#include "base/folder_entries.hpp"
#include "base/format_version.hpp"
#include "base/hmac.hpp"
#include "base/key_file.hpp"
#include "base/random.hpp"
#include "base/sqlite/sqlite_file.hpp"
#include "privacy/ledger/schema.hpp"

namespace hippocrypt::privacy {
namespace {

/// All hospitals of a simulation write their heads here at every step, and SQLite's lock is unfair.
constexpr std::chrono::seconds patience{120};
constexpr std::size_t max_marker_bytes = 4096;
constexpr std::string_view marker_start = "hippocrypt account ";
constexpr std::uint64_t marker_version = 1;

constexpr const char* registry_tables = R"sql(
BEGIN IMMEDIATE;
CREATE TABLE meta(only INTEGER PRIMARY KEY CHECK (only = 0), id TEXT NOT NULL,
  key_check BLOB NOT NULL) STRICT;
CREATE TABLE heads(hospital TEXT PRIMARY KEY, rows INTEGER NOT NULL, hash BLOB NOT NULL) STRICT;
CREATE TABLE imported(hash BLOB PRIMARY KEY) STRICT, WITHOUT ROWID;
PRAGMA application_id = 1213223495;
PRAGMA user_version = 2;
COMMIT;
)sql";

// Schema 1 also kept which data sets share patients. All rows of a ledger count now, and a program
// that knows only schema 1 must not go on with less.
constexpr const char* from_registry_1 = R"sql(
DROP TABLE members;
DROP TABLE datasets;
PRAGMA user_version = 2;
)sql";

constexpr Schema registry_schema{
    .application_id = 0x48505247,  // "HPRG"
    .version = 2,
    .from_version_1 = from_registry_1,
    .refusal = "is not a registry of patients, or was cut short; restore it from a backup"};
static_assert(registry_schema.application_id == 1213223495);

Error io_error(const std::filesystem::path& path) {
  return {
      Errc::io,
      fmt::format(
          "{} cannot be created ({}); check the folder's permissions, or set privacy.ledger_home",
          path.string(), std::strerror(errno))};
}

bool has_ledgers(const std::filesystem::path& home) {
  return !folder_entries(home / "hospitals", 1).empty();
}

Status create(const std::filesystem::path& path, const HomeKey& key) {
  return create_sqlite_file(path, [&](SqliteDatabase& database) -> Status {
    HIPPOCRYPT_TRY_VOID(database.execute(registry_tables));
    Bytes id(16);
    SystemRandom{}.fill(id);
    return database.run("INSERT INTO meta VALUES (0, ?, ?)", to_hex(id), key.check_value());
  });
}

Error damaged(const std::filesystem::path& path) {
  return {Errc::malformed,
          path.string() + " holds an impossible value; restore the ledger home from a backup"};
}

}  // namespace

Result<HomeKey> HomeKey::load_or_create(const std::filesystem::path& path) {
  constexpr std::size_t key_bytes = 32;
  constexpr std::string_view kind = "patient key";  // as homes have called it from the start
  if (!is_there(path)) {
    SecretBytes fresh{key_bytes};
    SystemRandom{}.fill(fresh.reveal());
    // If another process was faster, its key stays.
    HIPPOCRYPT_TRY_VOID(create_key_file(path, kind, fresh));
  }
  auto key = read_key_file(path, kind, key_bytes);
  if (key) return HomeKey{std::move(key).value()};
  if (key.error().code != Errc::malformed) return std::move(key).error();
  return Error{Errc::malformed, key.error().detail + "; restore it from a backup"};
}

Hash256 HomeKey::check_value() const {
  // Homes hold this value since the key made tags of patients, too: this was the empty one's.
  return HmacSha256{bytes_}.add_field("hippocrypt patient").add_field("").add_field("").finish();
}

SecretBytes HomeKey::derive(std::string_view use) const {
  Hash256 hash = HmacSha256{bytes_}.add_field("hippocrypt home key").add_field(use).finish();
  SecretBytes key(hash.size());
  std::copy(hash.begin(), hash.end(), key.reveal().begin());
  secure_wipe(hash.data(), hash.size());
  return key;
}

Result<RegistryFile> RegistryFile::open(const std::filesystem::path& home) {
  const auto path = home / "registry.sqlite";
  std::error_code failure;
  const bool is_there = std::filesystem::exists(path, failure);
  // Looked at again: another process may just have made both, the registry first.
  if (!is_there && has_ledgers(home) && !std::filesystem::exists(path, failure)) {
    return Error{Errc::tampered,
                 fmt::format("{} is missing although there are ledgers beside it, so their "
                             "accounts cannot be identified; restore it from a backup",
                             path.string())};
  }
  const auto key_path = home / "key";
  if (is_there && !std::filesystem::exists(key_path, failure)) {
    return Error{Errc::tampered,
                 fmt::format("{} is missing: without it the registry cannot be trusted; "
                             "restore it from a backup",
                             key_path.string())};
  }
  std::filesystem::create_directories(home, failure);
  if (failure) {
    errno = failure.value();
    return io_error(home);
  }
  // A folder of another user, as a mounted volume often is, keeps its permissions.
  if (!is_there && ::chmod(home.c_str(), 0700) != 0 && errno != EPERM) return io_error(home);
  HIPPOCRYPT_TRY(auto key, HomeKey::load_or_create(key_path));
  if (!is_there) HIPPOCRYPT_TRY_VOID(create(path, key));
  HIPPOCRYPT_TRY(auto database, SqliteDatabase::open(path, {.patience = patience}));
  HIPPOCRYPT_TRY_VOID(registry_schema.check(database, path.string()));
  HIPPOCRYPT_TRY_VOID(registry_schema.upgrade(database));
  std::string id;
  {
    HIPPOCRYPT_TRY(auto select, database.prepare("SELECT id, key_check FROM meta"));
    HIPPOCRYPT_TRY(const bool has_row, select.step());
    if (!has_row || select.hash(1) != key.check_value()) {
      return Error{Errc::tampered,
                   fmt::format("{} is not the key of the registry beside it; restore both from a "
                               "backup",
                               key_path.string())};
    }
    id = select.text(0).value_or("");
  }
  return RegistryFile{std::move(database), std::move(key), std::move(id)};
}

Result<std::optional<LedgerHead>> RegistryFile::head_of(const std::string& hospital) {
  HIPPOCRYPT_TRY(auto select, database.prepare("SELECT rows, hash FROM heads WHERE hospital = ?"));
  select.bind(std::string_view{hospital});
  HIPPOCRYPT_TRY(const bool has_row, select.step());
  if (!has_row) return std::optional<LedgerHead>{};
  const auto rows = select.integer(0);
  const auto hash = select.hash(1);
  if (!rows || !hash) return damaged("the registry");
  return std::optional{LedgerHead{id, hospital, static_cast<std::uint64_t>(*rows), *hash}};
}

Status RegistryFile::note_head(const LedgerHead& head) {
  return database.run(
      "INSERT INTO heads VALUES (?, ?, ?) ON CONFLICT(hospital) DO UPDATE SET "
      "rows = excluded.rows, hash = excluded.hash WHERE excluded.rows > rows",
      std::string_view{head.hospital}, head.rows, ByteView{head.hash});
}

Result<bool> RegistryFile::has_imported(const Hash256& row) {
  HIPPOCRYPT_TRY(auto select, database.prepare("SELECT 1 FROM imported WHERE hash = ?"));
  select.bind(ByteView{row});
  return select.step();
}

Status RegistryFile::note_import(const Hash256& row) {
  return database.run("INSERT OR IGNORE INTO imported VALUES (?)", ByteView{row});
}

std::filesystem::path NotesMarker::file_of(const std::filesystem::path& notes) {
  return notes.string() + ".account";
}

std::string NotesMarker::digest() const {
  constexpr std::size_t digits = 24;
  return to_hex(Sha256{}.add_field(registry).add_field(hospital).finish()).substr(0, digits);
}

Result<std::optional<NotesMarker>> NotesMarker::read(const std::filesystem::path& notes) {
  const auto path = file_of(notes);
  if (notes.empty() || !is_there(path)) return std::optional<NotesMarker>{};
  HIPPOCRYPT_TRY(const std::string text, read_text_file(path, max_marker_bytes));
  std::istringstream lines{text};
  std::string head, registry, hospital;
  std::getline(lines, head);
  std::getline(lines, registry);
  std::getline(lines, hospital);
  constexpr std::string_view registry_word = "registry ", hospital_word = "hospital ";
  const auto version = version_in_line(head, marker_start);
  if (!version || !registry.starts_with(registry_word) || !hospital.starts_with(hospital_word)) {
    return Error{
        Errc::malformed,
        fmt::format("{} does not say to which account these notes belong; restore it from a backup",
                    path.string())};
  }
  HIPPOCRYPT_TRY_VOID(check_version(path.string(), *version, marker_version));
  return std::optional{
      NotesMarker{registry.substr(registry_word.size()), hospital.substr(hospital_word.size())}};
}

Status NotesMarker::write(const std::filesystem::path& notes) const {
  const std::string text = fmt::format("{}{}\nregistry {}\nhospital {}\n", marker_start,
                                       marker_version, registry, hospital);
  return write_file_atomically(file_of(notes), as_bytes(text));
}

}  // namespace hippocrypt::privacy
