// Stores decisions, and finds those that hold for a case.

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>

#include "base/utc_time.hpp"
#include "base/utf8.hpp"
#include "clinical/review/case_store.hpp"
#include "clinical/review/review_sql.hpp"

namespace hippocrypt::app {
namespace {

constexpr std::size_t most_reviewer_bytes = 100;

/// Migrated decisions have no time, and are older than all others whenever they were taken over.
constexpr const char* decisions_of_case = R"(
  WITH own(id) AS (SELECT id FROM places WHERE name = ?2
                   UNION SELECT id FROM cases WHERE text_id = ?3)
  SELECT body, serial, id IN own FROM decisions
  WHERE id IN (SELECT id FROM own UNION SELECT id FROM places WHERE owner = ?1)
  ORDER BY is_migrated DESC, serial)";

}  // namespace

Status CaseStore::attach_decisions(ReviewCase& one) {
  one.decisions.clear();
  one.changed.clear();
  one.history.clear();
  one.revision = 0;
  std::map<std::string, std::set<std::string>> seen;  // the digests of notes, by field
  const auto take = [&](const SqliteStatement& row) -> Status {
    HIPPOCRYPT_TRY(Decision decision, review_value<Decision>(row.text(0)));
    one.revision = std::max(one.revision, row.integer(1).value_or(0));
    seen[decision.field].insert(decision.digests.begin(), decision.digests.end());
    // That one note does not state a value says nothing about the others of its case.
    const bool is_of_other_note = decision.is_of_part && row.integer(2) == 0 &&
                                  decision.values == std::vector<std::string>{value_not_stated};
    if (!is_of_other_note) one.decisions[decision.field] = decision.values;
    one.history.push_back(std::move(decision));
    return {};
  };
  HIPPOCRYPT_TRY_VOID(for_each_row(database_, take, decisions_of_case, one.place.owner,
                                   one.place.name, one.text_id));
  for (const auto& [field, values] : one.decisions) {
    const auto is_seen = [&digests = seen[field]](const QueuedNote& note) {
      return digests.contains(note.digest);
    };
    if (!std::ranges::all_of(one.notes, is_seen)) one.changed.push_back(field);
  }
  return {};
}

Status CaseStore::append_decision(std::int64_t id, const ReviewCase& one, Decision decision,
                                  bool is_migrated) {
  decision.key = one.key;
  decision.digests.clear();
  for (const QueuedNote& note : one.notes) decision.digests.push_back(note.digest);
  decision.is_of_part = one.place.is_part;
  decision.model = one.model;
  return database_.run("INSERT INTO decisions (id, is_migrated, body) VALUES (?, ?, ?)", id,
                       std::int64_t{is_migrated}, review_text(decision));
}

Status CaseStore::decide(const std::string& key, Decision decision,
                         const std::vector<std::string>& replaced, bool allows_unlisted) {
  const std::string field = decision.field;
  const auto known = std::ranges::find(about_.fields, field, &ReviewField::name);
  if (known == about_.fields.end())
    return Error{Errc::not_found, fmt::format("the model has no field '{}'", shown(field))};
  HIPPOCRYPT_TRY(decision.values, checked_values(*known, decision.values, allows_unlisted));
  decision.reviewer = shown(decision.reviewer, most_reviewer_bytes);
  if (decision.time.empty()) decision.time = iso_time_now();
  return database_.in_transaction([&]() -> Status {
    HIPPOCRYPT_TRY(const std::int64_t id, id_of_key(key));
    HIPPOCRYPT_TRY(ReviewCase one, case_of(id));
    const std::vector<std::string>& stored = one.decisions[field];
    if (stored == decision.values && !one.has_changed(field)) return {};
    if (stored != replaced && stored != decision.values) {
      return Error{Errc::unavailable,
                   fmt::format("{} was decided elsewhere as '{}'; decide again to replace that",
                               shown(field), shown(fmt::to_string(fmt::join(stored, "; "))))};
    }
    HIPPOCRYPT_TRY_VOID(append_decision(id, one, decision, false));
    return refresh_owners_of(id);
  });
}

Result<std::vector<QueuedNote>> CaseStore::earlier_notes(const ReviewCase& one) {
  for (auto decision = one.history.rbegin(); decision != one.history.rend(); ++decision) {
    if (!one.has_changed(decision->field)) continue;
    HIPPOCRYPT_TRY(ReviewCase earlier, find(decision->key));
    if (earlier.is_text_dropped) break;
    return std::move(earlier.notes);
  }
  return std::vector<QueuedNote>{};
}

Status CaseStore::for_each_decision(
    const std::function<void(const Decision&, const ReviewCase&)>& take) {
  const auto take_row = [&](const SqliteStatement& row) -> Status {
    HIPPOCRYPT_TRY(const auto decision, review_value<Decision>(row.text(0)));
    HIPPOCRYPT_TRY(const ReviewCase one, body_of(row.integer(1).value_or(0)));
    take(decision, one);
    return {};
  };
  return for_each_row(database_, take_row,
                      "SELECT body, id FROM decisions ORDER BY is_migrated DESC, serial");
}

Result<std::set<std::string>> CaseStore::decided_patients() {
  std::set<std::string> patients;
  const auto take = [&patients](const SqliteStatement& row) {
    patients.insert(row.text(0).value_or(""));
    return Status{};
  };
  HIPPOCRYPT_TRY_VOID(for_each_row(
      database_, take, "SELECT patient FROM cases WHERE id IN (SELECT id FROM decisions)"));
  return patients;
}

}  // namespace hippocrypt::app
