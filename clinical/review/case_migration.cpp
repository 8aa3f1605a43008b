// Takes over the queues of release 0.3.0, which had one row for each text, with its decisions.

#include <algorithm>

#include "clinical/review/case_store.hpp"
#include "clinical/review/review_sql.hpp"

namespace hippocrypt::app {
namespace {

constexpr const char* migrated_source = "release 0.3.0";

/// Returns the cases whose notes were answered one by one, which version 1 did not record.
Result<std::set<std::string>> cases_answered_by_note(SqliteDatabase& old) {
  std::set<std::string> cases;
  const auto take = [&cases](const SqliteStatement& row) {
    cases.insert(row.text(0).value_or(""));
    return Status{};
  };
  HIPPOCRYPT_TRY_VOID(
      for_each_row(old, take,
                   "SELECT (body ->> 'patient') || char(10) || (body ->> 'case_id') FROM cases_1 "
                   "WHERE json_array_length(body, '$.notes') = 1 "
                   "GROUP BY 1 HAVING count(DISTINCT body ->> '$.notes[0].note') > 1"));
  return cases;
}

}  // namespace

Status CaseStore::import_case(ReviewCase one) {
  HIPPOCRYPT_TRY(const bool has_withdrawn, is_withdrawn(one.patient));
  if (has_withdrawn) return {};
  const std::string old_key = one.key;
  const auto decisions = one.decisions;
  HIPPOCRYPT_TRY(StoredCase stored, match_text(one));
  if (stored.id == 0) {
    HIPPOCRYPT_TRY(stored.id, write(one, 0));
    stored.body = one;
  }
  // Tasks in Label Studio may still name the case by this key.
  HIPPOCRYPT_TRY_VOID(
      database_.run("INSERT OR IGNORE INTO keys VALUES (?, ?)", old_key, stored.id));
  HIPPOCRYPT_TRY_VOID(attach_decisions(one));
  for (const auto& [field, values] : decisions) {
    const Decision decision{field, values, "", "", migrated_source};
    const auto is_same = [&](const Decision& known) {
      return known.source == decision.source && known.key == one.key &&
             known.field == decision.field && known.values == decision.values;
    };
    if (std::ranges::none_of(one.history, is_same))
      HIPPOCRYPT_TRY_VOID(append_decision(stored.id, one, decision, true));
  }
  HIPPOCRYPT_TRY(const auto places,
                 query_integers(database_, "SELECT 1 FROM places WHERE id = ?", stored.id));
  if (places.empty()) {
    HIPPOCRYPT_TRY_VOID(attach_decisions(one));
    HIPPOCRYPT_TRY_VOID(enter_place(one, stored.id));
  }
  return refresh_owners_of(stored.id);
}

Status CaseStore::import_rows(SqliteDatabase& old, const ReviewedModel& model) {
  HIPPOCRYPT_TRY_VOID(describe_model(model));
  HIPPOCRYPT_TRY(const auto by_note, cases_answered_by_note(old));
  const auto take = [&](const SqliteStatement& row) -> Status {
    HIPPOCRYPT_TRY(auto one, review_value<ReviewCase>(row.text(0)));
    const bool is_part =
        one.notes.size() == 1 && by_note.contains(one.patient + '\n' + one.case_id);
    // Python and `serve` numbered the notes of each request, which then name no note.
    locate_case(one, {.by_case = !is_part, .has_note_ids = !one.patient.empty()});
    one.model = id_of_marks(model.marks);
    return import_case(std::move(one));
  };
  return for_each_row(old, take, "SELECT body FROM cases_1 ORDER BY rowid");
}

Status CaseStore::import_version_1(SqliteDatabase& old, const ReviewedModel& model) {
  return database_.in_transaction([&] { return import_rows(old, model); });
}

Status CaseStore::upgrade_in_place(SqliteDatabase old, const ReviewedModel& model) {
  CaseStore store{std::move(old), {}};
  SqliteDatabase& database = store.database_;
  return database.in_transaction([&]() -> Status {
    HIPPOCRYPT_TRY(const std::int64_t version, database.query_integer("PRAGMA user_version"));
    if (version != 1) return {};  // Another process was faster.
    HIPPOCRYPT_TRY_VOID(database.execute(set_version_1_aside));
    HIPPOCRYPT_TRY_VOID(create_tables(database, {}));
    HIPPOCRYPT_TRY_VOID(store.import_rows(database, model));
    return database.execute("DROP TABLE cases_1");
  });
}

}  // namespace hippocrypt::app
