#include "clinical/review/review_sql.hpp"

#include "base/format_version.hpp"
#include "base/sqlite/sqlite_file.hpp"

namespace hippocrypt::app {

Result<SqliteDatabase> open_review_file(const std::filesystem::path& file) {
  HIPPOCRYPT_TRY(SqliteDatabase database, SqliteDatabase::open(file, review_file_options));
  HIPPOCRYPT_TRY_VOID(database.query_integer("SELECT count(*) FROM model"));
  HIPPOCRYPT_TRY(const std::int64_t version, database.query_integer("PRAGMA user_version"));
  HIPPOCRYPT_TRY_VOID(check_version(file.string(), static_cast<std::uint64_t>(version),
                                    KnownVersions{1, review_file_version}));
  HIPPOCRYPT_TRY_VOID(database.execute("PRAGMA secure_delete = ON"));
  return database;
}

Status create_review_file(const std::filesystem::path& file, const StoreDescription& about) {
  const auto fill = [&about](SqliteDatabase& database) -> Status {
    HIPPOCRYPT_TRY_VOID(database.execute(model_schema));
    return CaseStore::create_tables(database, about);
  };
  return create_sqlite_file(file, fill, review_file_options);
}

}  // namespace hippocrypt::app
