// Removes texts and withdrawn patients from a store.

#include <fmt/format.h>

#include "inference/review/case_store.hpp"
#include "inference/review/review_sql.hpp"

namespace hippocrypt::app {

std::string CaseStore::withdrawal_hash(const std::string& patient) const {
  return to_hex(sha256(as_bytes(about_.salt + patient_key(patient))));
}

Result<bool> CaseStore::is_withdrawn(const std::string& patient) {
  HIPPOCRYPT_TRY(const auto rows,
                 query_integers(database_, "SELECT 1 FROM withdrawn WHERE hash = ?",
                                withdrawal_hash(patient)));
  return !rows.empty();
}

Status CaseStore::overwrite_free_space() {
  // Free pages and the log also hold earlier forms of the cases, even of those that were removed.
  HIPPOCRYPT_TRY_VOID(database_.execute("VACUUM"));
  HIPPOCRYPT_TRY(const auto is_busy, database_.query_integer("PRAGMA wal_checkpoint(TRUNCATE)"));
  if (is_busy == 0) return {};
  return Error{Errc::unavailable,
               fmt::format("another command is reading {}, so the removed texts are not yet "
                           "overwritten; run this command again when that has ended",
                           file_.string())};
}

Result<std::size_t> CaseStore::drop_texts() {
  std::size_t dropped = 0;
  const auto drop = [&]() -> Status {
    HIPPOCRYPT_TRY(
        const auto ids,
        query_integers(database_, "SELECT id FROM cases WHERE state != ?", state_waiting));
    for (const std::int64_t id : ids) {
      HIPPOCRYPT_TRY(ReviewCase one, body_of(id));
      if (one.is_text_dropped) continue;
      one.drop_text();
      HIPPOCRYPT_TRY_VOID(write(one, id));
      ++dropped;
    }
    return {};
  };
  HIPPOCRYPT_TRY_VOID(database_.in_transaction(drop));
  HIPPOCRYPT_TRY_VOID(overwrite_free_space());
  return dropped;
}

Result<std::size_t> CaseStore::erase_patients(std::span<const std::string> patients) {
  std::size_t erased = 0;
  const auto erase = [&]() -> Status {
    for (const std::string& patient : patients) {
      const std::string key = patient_key(patient);
      HIPPOCRYPT_TRY(
          const auto listed,
          query_integers(database_, "SELECT 1 FROM cases WHERE patient = ? AND state > ?", key,
                         state_idle));
      erased += listed.size();
      for (const char* table : {"decisions", "places", "keys", "bodies", "cases"}) {
        const std::string sql = fmt::format(
            "DELETE FROM {} WHERE id IN (SELECT id FROM cases WHERE patient = ?)", table);
        HIPPOCRYPT_TRY_VOID(database_.run(sql.c_str(), key));
      }
      HIPPOCRYPT_TRY_VOID(
          database_.run("INSERT OR IGNORE INTO withdrawn VALUES (?)", withdrawal_hash(patient)));
    }
    return {};
  };
  HIPPOCRYPT_TRY_VOID(database_.in_transaction(erase));
  HIPPOCRYPT_TRY_VOID(overwrite_free_space());
  return erased;
}

}  // namespace hippocrypt::app
