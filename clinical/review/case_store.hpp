#pragma once
// The cases of one task at one hospital, with their notes and all decisions about them. It belongs
// to no model. Any number of processes may use it at once, and each change is durable.

#include <set>
#include <span>

#include "base/sqlite/sqlite.hpp"
#include "clinical/review/review_case.hpp"
#include "federation/client/data/withdrawn_patients.hpp"

namespace hippocrypt::app {

/// Says what a review file is about.
struct StoreDescription {
  std::vector<ReviewField> fields = {};  ///< those of all models that have used it
  std::string label_column = {};         ///< says what a task without named fields is about
  bool matches_by_text = false;          ///< The notes may be several hospitals', whose IDs clash.
  std::string salt = {};                 ///< identifies the store, and hides withdrawn patients
  std::map<std::string, std::string> marks = {};  ///< by ReviewCase::model
  /// In a run's folder, the file keeps only thresholds, and this one has the cases and `salt`.
  std::string cases_file = {};
};
NLOHMANN_DEFINE_TYPE_NON_INTRUSIVE_WITH_DEFAULT(StoreDescription, fields, label_column,
                                                matches_by_text, salt, marks, cases_file)

struct CaseFilter {
  std::string state = "waiting";  ///< or "changed", "checks", "reviewed" or "all"
  std::string field = {};         ///< that waits, or in a reviewed case that was decided
  std::string search = {};        ///< a part of an ID, of a decided value or of a reviewer's name
  std::size_t offset = 0, limit = 50;
};

struct CaseList {
  std::size_t total = 0;
  std::vector<ReviewCase> cases = {};
};

/// Only one thread at a time may use it. Errors of all functions: those of SqliteDatabase.
class CaseStore {
 public:
  /// Opens a file of the current version. Errors: unsupported.
  static Result<CaseStore> open(const std::filesystem::path& file);
  /// Takes over a connection to such a file.
  static Result<CaseStore> open(SqliteDatabase database, const std::filesystem::path& file);
  /// Adds the store's tables to a database, with a new salt unless `about` has one.
  static Status create_tables(SqliteDatabase& database, StoreDescription about);

  const std::filesystem::path& file() const { return file_; }
  const StoreDescription& about() const { return about_; }
  /// Returns what ReviewCase::model holds for a model with these marks.
  static std::string id_of_marks(const std::string& marks);
  /// Adds a model's fields, values and marks to the description.
  Status join(const ReviewedModel& model);

  /// Gives a located case its decisions, and stores nothing.
  Status recall(ReviewCase& one);
  /// Errors: not_found.
  Result<ReviewCase> find(const std::string& key);
  /// Returns the key of the waiting case that was shown longest ago or never, or else nothing. Two
  /// reviewers thus get different cases, and a skipped one returns after all others.
  Result<std::string> show_next();

  /// Stores a decision, unless the field has other values than `replaced`. Of `decision`, it reads
  /// the field, the values, the reviewer, the source and any time. Errors: not_found;
  /// invalid_config (the values); unavailable (that conflict).
  Status decide(const std::string& key, Decision decision,
                const std::vector<std::string>& replaced = {}, bool allows_unlisted = false);
  /// Returns the notes on which the newest of a case's outdated decisions was made.
  Result<std::vector<QueuedNote>> earlier_notes(const ReviewCase& one);

  enum class Part : std::uint8_t { waiting, decided, newest_checks };
  Status for_each(Part part, const std::function<void(const ReviewCase&)>& take);
  /// Gives all decisions, the oldest first, with the cases as they were decided.
  Status for_each_decision(const std::function<void(const Decision&, const ReviewCase&)>& take);
  /// Errors: invalid_config (the state).
  Result<CaseList> list(const CaseFilter& filter);
  /// Returns the numbers of cases as {waiting, waiting_checks, reviewed, changed}.
  Result<nlohmann::ordered_json> counts();
  /// Returns the patient_key of all patients about whom there is a decision.
  Result<std::set<std::string>> decided_patients();

  /// Removes the texts of all cases that do not wait, overwrites their bytes in the file, and
  /// returns their number.
  Result<std::size_t> drop_texts();
  /// Does the same with all that is stored of withdrawn patients, and returns the number of their
  /// cases. It also keeps those `ids` out, for a process that has the store open.
  Result<std::size_t> erase_patients(const federation::WithdrawnPatients& withdrawn,
                                     std::span<const std::string> ids);

  /// Counts the listed cases that name no patient, so that only their texts could identify one.
  Result<std::int64_t> count_cases_without_ids();

  /// Takes over the cases that set_version_1_aside has kept, without the decisions that it has.
  Status import_version_1(SqliteDatabase& old, const ReviewedModel& model);
  /// Turns a file of version 1 into a store, in one transaction.
  static Status upgrade_in_place(SqliteDatabase old, const ReviewedModel& model);

 protected:
  Status add_except(const federation::WithdrawnPatients& withdrawn, std::span<ReviewCase> cases);

 private:
  CaseStore(SqliteDatabase database, std::filesystem::path file)
      : database_{std::move(database)}, file_{std::move(file)} {}

  struct StoredCase {
    std::int64_t id = 0;  ///< 0: the store lacks this text
    ReviewCase body = {};
  };
  Status read_description();
  Status describe_model(const ReviewedModel& model);
  Result<ReviewCase> body_of(std::int64_t id);
  Result<ReviewCase> case_of(std::int64_t id);
  Result<std::int64_t> id_of_key(const std::string& key);
  /// Finds the case's text, and completes the place of a case that has none.
  Result<StoredCase> match_text(ReviewCase& one);
  Status attach_decisions(ReviewCase& one);
  Status add_one(ReviewCase& one);
  Result<std::int64_t> write(const ReviewCase& one, std::int64_t id);
  /// Sets `is_current` too.
  Status enter_place(ReviewCase& one, std::int64_t id);
  Status retire_earlier_texts(const ReviewCase& one, std::int64_t id);
  /// Derives a row of `cases` from its body, its places and the decisions.
  Status refresh(std::int64_t id);
  Status write_state(ReviewCase one, std::int64_t id);
  Status refresh_owners_of(std::int64_t id);
  Status append_decision(std::int64_t id, const ReviewCase& one, Decision decision,
                         bool is_migrated);
  std::string withdrawal_hash(const std::string& patient) const;
  Result<bool> is_withdrawn(const std::string& patient);
  /// Returns the IDs of the cases of withdrawn patients, with all versions of their texts.
  Result<std::set<std::int64_t>> cases_of(const federation::WithdrawnPatients& withdrawn);
  Status overwrite_free_space();
  Status import_rows(SqliteDatabase& old, const ReviewedModel& model);
  Status import_case(ReviewCase one);

  SqliteDatabase database_;
  std::filesystem::path file_;
  StoreDescription about_;
};

}  // namespace hippocrypt::app
