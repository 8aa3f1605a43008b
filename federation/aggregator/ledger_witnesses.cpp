#include "federation/aggregator/ledger_witnesses.hpp"

#include "base/format_version.hpp"
#include "base/sqlite/sqlite_file.hpp"

namespace hippocrypt::federation {
namespace {

constexpr std::int64_t application_id = 0x48504c57;  // "HPLW"
constexpr std::uint64_t schema_version = 1;

constexpr const char* witness_schema = R"sql(
BEGIN IMMEDIATE;
CREATE TABLE witnesses(party TEXT PRIMARY KEY, sealed BLOB NOT NULL) STRICT, WITHOUT ROWID;
PRAGMA application_id = 1213221975;
PRAGMA user_version = 1;
COMMIT;
)sql";
static_assert(application_id == 1213221975);

}  // namespace

Result<std::unique_ptr<LedgerWitnesses>> LedgerWitnesses::open(const std::filesystem::path& runs) {
  const auto path = runs / "ledger_witnesses.sqlite";
  const SqliteDatabase::Options options{.kind = "file of ledger witnesses"};
  std::error_code ignored;
  if (!std::filesystem::exists(path, ignored)) {
    HIPPOCRYPT_TRY_VOID(create_sqlite_file(
        path, [](SqliteDatabase& database) { return database.execute(witness_schema); }, options));
  }
  HIPPOCRYPT_TRY(auto database, SqliteDatabase::open(path, options));
  HIPPOCRYPT_TRY(const std::int64_t kind, database.query_integer("PRAGMA application_id"));
  if (kind != application_id) {
    return Error{Errc::malformed, path.string() +
                                      " does not hold ledger witnesses; restore it from a backup, "
                                      "or remove it: hospitals then check only their own copies"};
  }
  HIPPOCRYPT_TRY(const std::int64_t version, database.query_integer("PRAGMA user_version"));
  HIPPOCRYPT_TRY_VOID(
      check_version(path.string(), static_cast<std::uint64_t>(version), schema_version));
  return std::unique_ptr<LedgerWitnesses>{new LedgerWitnesses{std::move(database)}};
}

Result<Bytes> LedgerWitnesses::of(const std::string& party) {
  const std::lock_guard lock{mutex_};
  HIPPOCRYPT_TRY(auto select, database_.prepare("SELECT sealed FROM witnesses WHERE party = ?"));
  select.bind(std::string_view{party});
  HIPPOCRYPT_TRY(const bool has_row, select.step());
  return has_row ? select.blob(0).value_or(Bytes{}) : Bytes{};
}

Status LedgerWitnesses::keep(const std::string& party, ByteView sealed) {
  const std::lock_guard lock{mutex_};
  return database_.run("INSERT OR REPLACE INTO witnesses VALUES (?, ?)", std::string_view{party},
                       sealed);
}

}  // namespace hippocrypt::federation
