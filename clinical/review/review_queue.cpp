#include "clinical/review/review_queue.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "app/records/runs/run_withdrawals.hpp"
#include "base/file.hpp"
#include "base/folder_entries.hpp"
#include "clinical/review/review_sql.hpp"
#include "federation/client/data/run_readings.hpp"
#include "federation/common/run_record.hpp"

namespace hippocrypt::app {
namespace {

/// Returns the model with this identity, or else the newest one without its scores.
Result<ReviewedModel> stored_model(SqliteDatabase& database, const std::string& identity) {
  ReviewedModel model;
  const auto take = [&model](const SqliteStatement& row) -> Status {
    HIPPOCRYPT_TRY(model, review_value<ReviewedModel>(row.text(0)));
    return {};
  };
  HIPPOCRYPT_TRY_VOID(for_each_row(
      database, take,
      "SELECT iif(instr(body, ?1), body, json_remove(body, '$.by_case', '$.by_note')) FROM model "
      "WHERE rowid = (SELECT rowid FROM model ORDER BY instr(body, ?1) > 0 DESC, rowid DESC "
      "LIMIT 1)",
      R"("identity":)" + review_text(identity)));
  return model;
}

StoreDescription link_to(const CaseStore& store) {
  return {.salt = store.about().salt, .cases_file = store.file().string()};
}

/// The store commits first. If the run's file then stays as it was, the next command repeats this.
Status move_cases_to_store(SqliteDatabase& old, const std::filesystem::path& run,
                           const ReviewedModel& model) {
  const auto move = [&]() -> Status {
    HIPPOCRYPT_TRY(const std::int64_t version, old.query_integer("PRAGMA user_version"));
    if (version != 1) return {};  // Another process was faster.
    HIPPOCRYPT_TRY(CaseStore store, store_of_run(run, model.fields));
    HIPPOCRYPT_TRY_VOID(old.execute(set_version_1_aside));
    HIPPOCRYPT_TRY_VOID(store.import_version_1(old, model));
    HIPPOCRYPT_TRY_VOID(old.execute("DROP TABLE cases_1"));
    return CaseStore::create_tables(old, link_to(store));
  };
  HIPPOCRYPT_TRY_VOID(old.in_transaction(move));
  return old.execute("VACUUM");
}

Status upgrade_review_file(const std::filesystem::path& file) {
  HIPPOCRYPT_TRY(SqliteDatabase database, open_review_file(file));
  HIPPOCRYPT_TRY(const std::int64_t version, database.query_integer("PRAGMA user_version"));
  if (version != 1) return {};
  HIPPOCRYPT_TRY(const ReviewedModel model, stored_model(database, {}));
  if (is_review_file_of_run(file)) return move_cases_to_store(database, file.parent_path(), model);
  return CaseStore::upgrade_in_place(std::move(database), model);
}

/// A new model needs the decisions of its predecessors, whose queues nobody may open again.
void take_over_other_runs(const std::filesystem::path& run) {
  for (const std::filesystem::path& other : folder_entries(run.parent_path())) {
    // A queue that cannot be read says so when its own run is used.
    static_cast<void>(ReviewQueue::take_over(other));
  }
}

Status create_queue(const std::filesystem::path& file, const ReviewedModel& model) {
  StoreDescription about{model.fields};
  if (is_review_file_of_run(file)) {
    take_over_other_runs(file.parent_path());
    HIPPOCRYPT_TRY(const CaseStore store, store_of_run(file.parent_path(), model.fields));
    about = link_to(store);
  }
  return create_review_file(file, about);
}

}  // namespace

ReviewQueue::ReviewQueue(CaseStore store, ReviewedModel model, const std::filesystem::path& opened)
    : CaseStore{std::move(store)},
      model_{std::move(model)},
      run_{is_review_file_of_run(opened) ? opened.parent_path()
                                         : std::filesystem::path{model_.run}} {}

Status ReviewQueue::record_place() const {
  const auto home = home_of_run(run_);
  if (!home || !is_there(*home / "registry.sqlite")) return {};
  std::error_code missing;
  if (equivalent(file().parent_path().parent_path().parent_path(), *home, missing)) return {};
  const auto record = federation::load_run_record(run_);
  const bool has_hospital = !run_.empty() && record && record->hospitals.size() == 1;
  return federation::record_queue(*home, has_hospital ? record->hospitals.front().name : "unnamed",
                                  file());
}

Status ReviewQueue::add(std::span<ReviewCase> cases) {
  if (!withdrawn_) {
    HIPPOCRYPT_TRY_VOID(record_place());
    HIPPOCRYPT_TRY(withdrawn_, withdrawn_for_run(run_));
  }
  return add_except(*withdrawn_, cases);
}

Result<ReviewQueue> ReviewQueue::open(const std::filesystem::path& given,
                                      const std::string& identity) {
  if (!is_there(given)) {
    return Error{Errc::not_found,
                 given.string() + " does not exist; `classify --accuracy 0.95` begins a queue"};
  }
  const std::filesystem::path file = std::filesystem::absolute(given).lexically_normal();
  HIPPOCRYPT_TRY(SqliteDatabase database, open_review_file(file));
  HIPPOCRYPT_TRY(ReviewedModel model, stored_model(database, identity));
  HIPPOCRYPT_TRY(const std::int64_t version, database.query_integer("PRAGMA user_version"));
  if (version == 1) {
    if (is_review_file_of_run(file)) take_over_other_runs(file.parent_path());
    HIPPOCRYPT_TRY_VOID(upgrade_review_file(file));
  }
  HIPPOCRYPT_TRY(CaseStore own, CaseStore::open(std::move(database), file));
  if (own.about().cases_file.empty()) return ReviewQueue{std::move(own), std::move(model), file};
  HIPPOCRYPT_TRY(CaseStore named, open_named_store(own));
  return ReviewQueue{std::move(named), std::move(model), file};
}

Result<ReviewQueue> ReviewQueue::store(const std::filesystem::path& file, ReviewedModel model) {
  if (!is_there(file))
    HIPPOCRYPT_TRY_VOID(create_queue(std::filesystem::absolute(file).lexically_normal(), model));
  HIPPOCRYPT_TRY(ReviewQueue queue, open(file, model.identity));
  if (!are_related(model.fields, queue.about().fields) && queue.model_.identity != model.identity) {
    return Error{Errc::mismatch,
                 file.string() + " belongs to another task; name a new file with --review"};
  }
  model.basis = to_hex(sha256(as_bytes(review_text({model.by_case, model.by_note})))).substr(0, 16);
  model.salt = queue.model_.salt.empty() ? queue.about().salt : queue.model_.salt;
  HIPPOCRYPT_TRY_VOID(queue.join(model));
  HIPPOCRYPT_TRY(SqliteDatabase database, open_review_file(file));
  const auto replace = [&]() -> Status {
    HIPPOCRYPT_TRY_VOID(
        database.run("DELETE FROM model WHERE body ->> 'identity' = ?", model.identity));
    return database.run("INSERT INTO model VALUES (?)", review_text(model));
  };
  HIPPOCRYPT_TRY_VOID(database.in_transaction(replace));
  if (queue.run_.empty()) queue.run_ = model.run;
  queue.model_ = std::move(model);
  return queue;
}

Status ReviewQueue::take_over(const std::filesystem::path& run) {
  const auto file = (std::filesystem::absolute(run) / review_file_name).lexically_normal();
  return is_there(file) && is_review_file_of_run(file) ? upgrade_review_file(file) : Status{};
}

std::vector<ReviewField> ReviewQueue::fields() const {
  std::vector<ReviewField> all = about().fields;
  std::ranges::stable_sort(all, {}, [this](const ReviewField& field) {
    return std::ranges::find(model_.fields, field.name, &ReviewField::name) - model_.fields.begin();
  });
  return all;
}

}  // namespace hippocrypt::app
