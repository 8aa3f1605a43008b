#pragma once
// What kind of database a ledger or a registry is, and how an older one is brought up to date.

#include <cstdint>
#include <string>

#include "base/format_version.hpp"
#include "base/sqlite/sqlite.hpp"
#include "hippocrypt/result.hpp"

namespace hippocrypt::privacy {

/// Errors of all its functions: those of SqliteDatabase.
struct Schema {
  std::int64_t application_id;
  std::int64_t version;                  ///< today's
  const char* from_version_1;            ///< SQL
  const char* from_version_2 = nullptr;  ///< SQL; null if that is the newest
  const char* from_version_3 = nullptr;  ///< likewise
  const char* from_version_4 = nullptr;  ///< likewise
  const char* from_version_5 = nullptr;  ///< likewise
  const char* from_version_6 = nullptr;  ///< likewise
  const char* from_version_7 = nullptr;  ///< likewise
  const char* refusal;  ///< what is said of a file of another kind, behind its name

  /// Whether this program can read the file; `name` is for messages. Errors also: malformed,
  /// unsupported (a newer schema).
  Status check(SqliteDatabase& database, const std::string& name) const {
    HIPPOCRYPT_TRY(const std::int64_t kind, database.query_integer("PRAGMA application_id"));
    HIPPOCRYPT_TRY(const std::int64_t found, database.query_integer("PRAGMA user_version"));
    if (kind != application_id || found < 1) return Error{Errc::malformed, name + ' ' + refusal};
    return check_version(name, static_cast<std::uint64_t>(found),
                         {1, static_cast<std::uint64_t>(version)});
  }

  Result<bool> is_older(SqliteDatabase& database) const {
    HIPPOCRYPT_TRY(const std::int64_t found, database.query_integer("PRAGMA user_version"));
    return found < version;
  }

  /// Brings an older schema up to date in one transaction.
  Status upgrade(SqliteDatabase& database) const {
    HIPPOCRYPT_TRY(const bool is_due, is_older(database));
    if (!is_due) return {};
    return database.in_transaction([&]() -> Status {
      // Another process may have been faster.
      HIPPOCRYPT_TRY(const std::int64_t now, database.query_integer("PRAGMA user_version"));
      if (now == 1) HIPPOCRYPT_TRY_VOID(database.execute(from_version_1));
      if (now <= 2 && version > 2) HIPPOCRYPT_TRY_VOID(database.execute(from_version_2));
      if (now <= 3 && version > 3) HIPPOCRYPT_TRY_VOID(database.execute(from_version_3));
      if (now <= 4 && version > 4) HIPPOCRYPT_TRY_VOID(database.execute(from_version_4));
      if (now <= 5 && version > 5) HIPPOCRYPT_TRY_VOID(database.execute(from_version_5));
      if (now <= 6 && version > 6) HIPPOCRYPT_TRY_VOID(database.execute(from_version_6));
      return now <= 7 && version > 7 ? database.execute(from_version_7) : Status{};
    });
  }
};

}  // namespace hippocrypt::privacy
