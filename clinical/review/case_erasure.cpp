// Removes texts from a store, and keeps withdrawn patients out of it.

#include <fmt/format.h>

#include <algorithm>

#include "clinical/review/case_store.hpp"
#include "clinical/review/review_sql.hpp"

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
  // Free pages also hold earlier forms of the cases, even of those that were removed.
  return database_.execute("VACUUM");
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

Status CaseStore::add_except(const federation::WithdrawnPatients& withdrawn,
                             std::span<ReviewCase> cases) {
  return database_.in_transaction([&]() -> Status {
    for (ReviewCase& one : cases) {
      if (!withdrawn.has_id(one.patient)) HIPPOCRYPT_TRY_VOID(add_one(one));
    }
    return {};
  });
}

Result<std::set<std::int64_t>> CaseStore::cases_of(const federation::WithdrawnPatients& withdrawn) {
  std::set<std::int64_t> ids;
  const auto take = [&](const SqliteStatement& row) -> Status {
    HIPPOCRYPT_TRY(const auto one, review_value<ReviewCase>(row.text(1)));
    if (withdrawn.has_id(one.patient)) ids.insert(row.integer(0).value_or(0));
    return {};
  };
  HIPPOCRYPT_TRY_VOID(for_each_row(database_, take, "SELECT id, body FROM bodies"));
  return ids;
}

Result<std::size_t> CaseStore::erase_patients(const federation::WithdrawnPatients& withdrawn,
                                              std::span<const std::string> ids) {
  std::size_t erased = 0;
  const auto erase = [&]() -> Status {
    HIPPOCRYPT_TRY(const auto cases, cases_of(withdrawn));
    for (const std::int64_t id : cases) {
      HIPPOCRYPT_TRY(const auto listed,
                     query_integers(database_, "SELECT 1 FROM cases WHERE id = ? AND state > ?", id,
                                    state_idle));
      erased += listed.size();
      for (const char* table : {"decisions", "places", "keys", "bodies", "cases"}) {
        const std::string sql = fmt::format("DELETE FROM {} WHERE id = ?", table);
        HIPPOCRYPT_TRY_VOID(database_.run(sql.c_str(), id));
      }
    }
    for (const std::string& patient : ids) {
      HIPPOCRYPT_TRY_VOID(
          database_.run("INSERT OR IGNORE INTO withdrawn VALUES (?)", withdrawal_hash(patient)));
    }
    return {};
  };
  HIPPOCRYPT_TRY_VOID(database_.in_transaction(erase));
  HIPPOCRYPT_TRY_VOID(overwrite_free_space());
  return erased;
}

Result<std::int64_t> CaseStore::count_cases_without_ids() {
  HIPPOCRYPT_TRY(
      const auto counts,
      query_integers(database_, "SELECT count(*) FROM cases WHERE patient = '' AND state > ?",
                     state_idle));
  return counts.at(0);
}

}  // namespace hippocrypt::app
