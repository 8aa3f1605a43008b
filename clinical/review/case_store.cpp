// Opens a store, and keeps its cases as their texts come and go.

#include "clinical/review/case_store.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>

#include "base/random.hpp"
#include "base/text.hpp"
#include "clinical/review/review_sql.hpp"

namespace hippocrypt::app {
namespace {

/// Earlier values keep their places, since the page derives its keys from them.
void merge_review_field(std::vector<ReviewField>& all, const ReviewField& field) {
  const auto known = std::ranges::find(all, field.name, &ReviewField::name);
  if (known == all.end()) return all.push_back(field);
  known->multi_label = field.multi_label;
  known->names.resize(known->values.size());
  std::map<std::string, std::size_t> places;
  for (std::size_t i = 0; i < known->values.size(); ++i) places[known->values[i]] = i;
  for (std::size_t i = 0; i < field.values.size(); ++i) {
    const auto [place, is_new] = places.emplace(field.values[i], known->values.size());
    if (is_new) {
      known->values.push_back(field.values[i]);
      known->names.emplace_back();
    }
    if (i < field.names.size() && !field.names[i].empty())
      known->names[place->second] = field.names[i];
  }
}

bool has_all_notes_of(const ReviewCase& one, const ReviewCase& other) {
  return std::ranges::all_of(other.notes, [&one](const QueuedNote& note) {
    return std::ranges::count(one.notes, note.note, &QueuedNote::note) > 0;
  });
}

/// Returns what a search looks through.
std::string searched_words(const ReviewCase& one) {
  std::string words = one.patient + '\n' + one.case_id;
  for (const QueuedNote& note : one.notes) words += '\n' + note.note;
  for (const auto& [field, values] : one.decisions)
    words += fmt::format("\n{}", fmt::join(values, "\n"));
  std::set<std::string> reviewers;
  for (const Decision& decision : one.history) reviewers.insert(decision.reviewer);
  return lower(fmt::format("{}\n{}", words, fmt::join(reviewers, "\n")));
}

/// A check measures the answers that the model gave before anybody had reviewed the case.
void keep_purpose_of_review(ReviewCase& one, const ReviewCase& earlier) {
  if (one.decisions.empty()) return;
  if (earlier.is_check && (!one.is_check || earlier.goal.basis != one.goal.basis)) {
    one.is_check = true;
    one.goal = earlier.goal;
    // A new model may have further fields, which still wait if they are open.
    std::erase_if(one.fields, [&earlier](const AskedField& field) {
      return !field.is_open ||
             std::ranges::count(earlier.fields, field.name, &AskedField::name) > 0;
    });
    one.fields.insert(one.fields.begin(), earlier.fields.begin(), earlier.fields.end());
    one.other_fields.clear();
  } else if (one.is_check && !earlier.is_check) {
    one.is_check = false;
    const auto sure = std::stable_partition(one.fields.begin(), one.fields.end(),
                                            [](const AskedField& field) { return field.is_open; });
    one.other_fields.assign(sure, one.fields.end());
    one.fields.erase(sure, one.fields.end());
  }
}

}  // namespace

Result<CaseStore> CaseStore::open(const std::filesystem::path& file) {
  HIPPOCRYPT_TRY(SqliteDatabase database, open_review_file(file));
  return open(std::move(database), file);
}

Result<CaseStore> CaseStore::open(SqliteDatabase database, const std::filesystem::path& file) {
  CaseStore store{std::move(database), file};
  HIPPOCRYPT_TRY_VOID(store.read_description());
  return store;
}

Status CaseStore::create_tables(SqliteDatabase& database, StoreDescription about) {
  SystemRandom random;
  if (about.salt.empty())
    about.salt = fmt::format("{:016x}{:016x}", random.next_u64(), random.next_u64());
  HIPPOCRYPT_TRY_VOID(database.execute(case_schema));
  return database.run("INSERT INTO about VALUES (?)", review_text(about));
}

Status CaseStore::read_description() {
  HIPPOCRYPT_TRY(const std::string text, database_.query_text("SELECT body FROM about"));
  HIPPOCRYPT_TRY(about_, review_value<StoreDescription>(text));
  return {};
}

std::string CaseStore::id_of_marks(const std::string& marks) {
  return to_hex(sha256(as_bytes(marks))).substr(0, 12);
}

Status CaseStore::describe_model(const ReviewedModel& model) {
  HIPPOCRYPT_TRY_VOID(read_description());
  for (const ReviewField& field : model.fields) merge_review_field(about_.fields, field);
  about_.marks[id_of_marks(model.marks)] = model.marks;
  return database_.run("UPDATE about SET body = ?", review_text(about_));
}

Status CaseStore::join(const ReviewedModel& model) {
  return database_.in_transaction([&] { return describe_model(model); });
}

Result<ReviewCase> CaseStore::body_of(std::int64_t id) {
  HIPPOCRYPT_TRY(auto row, database_.prepare("SELECT body FROM bodies WHERE id = ?"));
  row.bind(id);
  HIPPOCRYPT_TRY(const bool has_row, row.step());
  if (has_row) return review_value<ReviewCase>(row.text(0));
  return Error{Errc::not_found, "this case is not in the queue; continue with the next one"};
}

Result<ReviewCase> CaseStore::case_of(std::int64_t id) {
  HIPPOCRYPT_TRY(ReviewCase one, body_of(id));
  HIPPOCRYPT_TRY_VOID(attach_decisions(one));
  HIPPOCRYPT_TRY(
      const auto current,
      query_integers(database_, "SELECT 1 FROM places WHERE id = ? AND is_current LIMIT 1", id));
  one.is_current = !current.empty();
  return one;
}

Result<std::int64_t> CaseStore::id_of_key(const std::string& key) {
  HIPPOCRYPT_TRY(const auto ids,
                 query_integers(database_, "SELECT id FROM keys WHERE key = ?", key));
  return ids.empty() ? 0 : ids.front();
}

Result<ReviewCase> CaseStore::find(const std::string& key) {
  HIPPOCRYPT_TRY(const std::int64_t id, id_of_key(key));
  return case_of(id);
}

Result<CaseStore::StoredCase> CaseStore::match_text(ReviewCase& one) {
  HIPPOCRYPT_TRY(const auto ids,
                 query_integers(database_, "SELECT id FROM cases WHERE text_id = ?", one.text_id));
  StoredCase stored{0, {.key = one.key, .place = {one.text_id, one.text_id}}};
  if (!ids.empty()) {
    stored.id = ids.front();
    HIPPOCRYPT_TRY(stored.body, body_of(stored.id));
  }
  if (one.place.owner.empty() || about_.matches_by_text) one.place = stored.body.place;
  one.key = stored.body.key;
  return stored;
}

Status CaseStore::recall(ReviewCase& one) {
  HIPPOCRYPT_TRY_VOID(match_text(one));
  return attach_decisions(one);
}

Status CaseStore::add_one(ReviewCase& one) {
  HIPPOCRYPT_TRY(const bool has_withdrawn, is_withdrawn(one.patient));
  if (has_withdrawn) return {};
  HIPPOCRYPT_TRY(const StoredCase earlier, match_text(one));
  if (earlier.id != 0 && earlier.body.place.owner != one.place.owner) {
    // A known text under new IDs brings the earlier texts of its case along.
    HIPPOCRYPT_TRY_VOID(
        database_.run("INSERT OR IGNORE INTO places SELECT ?3, ?1, id, 0 FROM places "
                      "WHERE owner = ?2 AND NOT EXISTS (SELECT 1 FROM places WHERE owner = ?1)",
                      one.place.owner, earlier.body.place.owner, one.place.name));
  }
  HIPPOCRYPT_TRY_VOID(attach_decisions(one));
  keep_purpose_of_review(one, earlier.body);
  if (earlier.id == 0 && !one.is_waiting())
    return one.decisions.empty() ? retire_earlier_texts(one, 0) : Status{};
  if (earlier.body.is_text_dropped && !one.is_waiting()) one.drop_text();
  HIPPOCRYPT_TRY(const std::int64_t id, write(one, earlier.id));
  HIPPOCRYPT_TRY_VOID(enter_place(one, id));
  return write_state(one, id);
}

Result<std::int64_t> CaseStore::write(const ReviewCase& one, std::int64_t id) {
  if (id == 0) {
    HIPPOCRYPT_TRY_VOID(database_.run("INSERT INTO cases (text_id, patient) VALUES (?, ?)",
                                      one.text_id, patient_key(one.patient)));
    HIPPOCRYPT_TRY(id, database_.query_integer("SELECT last_insert_rowid()"));
    HIPPOCRYPT_TRY_VOID(database_.run("INSERT OR REPLACE INTO keys VALUES (?, ?)", one.key, id));
  }
  nlohmann::json body = one;
  for (const char* derived : {"decisions", "changed", "history", "is_current"}) body.erase(derived);
  HIPPOCRYPT_TRY_VOID(database_.run(
      "INSERT INTO bodies VALUES (?1, ?2) ON CONFLICT DO UPDATE SET body = ?2 WHERE body != ?2", id,
      review_text(body)));
  return id;
}

Status CaseStore::enter_place(ReviewCase& one, std::int64_t id) {
  // An old export brings back a text that was decided, which must not hide the text that waits.
  HIPPOCRYPT_TRY(const auto replaced,
                 query_integers(database_,
                                "SELECT EXISTS (SELECT 1 FROM places WHERE id = ?1) AND NOT EXISTS "
                                "(SELECT 1 FROM places WHERE id = ?1 AND is_current)",
                                id));
  const bool is_outdated = replaced.at(0) != 0 && !one.decisions.empty() && !one.is_waiting();
  HIPPOCRYPT_TRY_VOID(database_.run("INSERT OR REPLACE INTO places VALUES (?, ?, ?, ?)",
                                    one.place.name, one.place.owner, id,
                                    std::int64_t{!is_outdated}));
  one.is_current = !is_outdated;
  return is_outdated ? Status{} : retire_earlier_texts(one, id);
}

Status CaseStore::retire_earlier_texts(const ReviewCase& one, std::int64_t id) {
  HIPPOCRYPT_TRY(const auto others,
                 query_integers(database_,
                                "SELECT DISTINCT id FROM places WHERE (name = ?1 OR owner = ?2) "
                                "AND is_current AND id != ?3",
                                one.place.name, one.place.owner, id));
  for (const std::int64_t other : others) {
    HIPPOCRYPT_TRY(const ReviewCase earlier, body_of(other));
    // A case waits once. One that needs no review speaks only for the notes that it has.
    const bool replaces_case = !one.place.is_part && !earlier.place.is_part &&
                               (one.is_waiting() || has_all_notes_of(one, earlier));
    HIPPOCRYPT_TRY_VOID(database_.run(
        "UPDATE places SET is_current = 0 WHERE id = ?1 AND (name = ?2 OR (?3 AND owner = ?4))",
        other, one.place.name, std::int64_t{replaces_case}, one.place.owner));
    HIPPOCRYPT_TRY_VOID(refresh(other));
  }
  return {};
}

Status CaseStore::refresh(std::int64_t id) {
  HIPPOCRYPT_TRY(ReviewCase one, case_of(id));
  return write_state(std::move(one), id);
}

Status CaseStore::write_state(ReviewCase one, std::int64_t id) {
  std::vector<std::string> fields = one.waiting_fields();
  std::int64_t state = state_waiting;
  if (fields.empty()) {
    for (const auto& [field, values] : one.decisions) fields.push_back(field);
    state = fields.empty() ? state_idle : state_reviewed;
  }
  if (!one.is_current) state = state_idle;
  const bool was_seen = std::ranges::count(one.history, one.key, &Decision::key) > 0;
  if (state == state_idle && !was_seen && !one.is_text_dropped) {
    one.drop_text();
    HIPPOCRYPT_TRY_VOID(write(one, id));
  }
  return database_.run(
      "UPDATE cases SET state = ?, is_check = ?, is_changed = ?, is_decided = ?, fields = ?, "
      "words = ? WHERE id = ?",
      state, std::int64_t{one.is_check}, std::int64_t{!one.changed.empty()},
      std::int64_t{!one.decisions.empty()}, fmt::format("\n{}\n", fmt::join(fields, "\n")),
      searched_words(one), id);
}

Status CaseStore::refresh_owners_of(std::int64_t id) {
  HIPPOCRYPT_TRY(const auto ids,
                 query_integers(database_,
                                "SELECT DISTINCT other.id FROM places own JOIN places other ON "
                                "other.owner = own.owner OR other.name = own.name WHERE own.id = ?",
                                id));
  for (const std::int64_t other : ids) HIPPOCRYPT_TRY_VOID(refresh(other));
  return {};
}

}  // namespace hippocrypt::app
