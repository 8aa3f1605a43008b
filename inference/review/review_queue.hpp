#pragma once
// The one file that holds a model's held-out scores, the cases for review with their notes, and the
// reviewers' decisions. Any number of processes may use it at once, and each change is durable.

#include <map>
#include <nlohmann/json.hpp>
#include <span>

#include "base/sqlite/sqlite.hpp"
#include "inference/review/thresholds.hpp"

namespace hippocrypt::app {

inline constexpr const char* review_file_name = "review.sqlite";  ///< in a run's folder

/// A reviewer may give one of these in place of a field's values.
inline constexpr const char *value_not_stated = "(not stated)",
                            *value_not_listed = "(none of these)";

struct ReviewField {
  std::string name;
  bool multi_label = false;
  std::vector<std::string> values = {};
  std::vector<std::string> names = {};  ///< one for each value, which may be empty
};
NLOHMANN_DEFINE_TYPE_NON_INTRUSIVE(ReviewField, name, multi_label, values, names)

/// A field has an entry for each held-out case in which it is known, and a label one for each
/// patient.
struct HeldoutScores {
  std::vector<std::vector<ScoredAnswer>> of_fields = {};
  std::vector<std::vector<double>> of_labels = {};  ///< its probability where a label is true
};
NLOHMANN_DEFINE_TYPE_NON_INTRUSIVE_WITH_DEFAULT(ScoredAnswer, confidence, is_right, patient)
NLOHMANN_DEFINE_TYPE_NON_INTRUSIVE(HeldoutScores, of_fields, of_labels)

struct ReviewedModel {
  std::string identity, marks;
  std::vector<ReviewField> fields = {};
  HeldoutScores by_case = {}, by_note = {};
  std::string basis = {};    ///< identifies the scores
  std::string salt = {};     ///< keeps the draw of the checks the same for every command
  bool counts_rows = false;  ///< The scores of release 0.3.0 left out blanks and further cases.
  std::string weaker_promise = {};  ///< says why, if the scores come from cross-validation
  std::size_t heldout_cases = 0;    ///< includes those in which no field is known
};
NLOHMANN_DEFINE_TYPE_NON_INTRUSIVE_WITH_DEFAULT(ReviewedModel, identity, marks, fields, by_case,
                                                by_note, basis, salt, counts_rows, weaker_promise,
                                                heldout_cases)

struct QueuedNote {
  std::string note, text, digest;
};
NLOHMANN_DEFINE_TYPE_NON_INTRUSIVE(QueuedNote, note, text, digest)

struct LikelyValue {
  std::string value;
  double probability = 0;
  /// The evidence is these characters of the case's note with this number, or else empty.
  std::size_t note = 0, begin = 0, end = 0;
};
NLOHMANN_DEFINE_TYPE_NON_INTRUSIVE(LikelyValue, value, probability, note, begin, end)

struct AskedField {
  std::string name;
  bool is_open = true;  ///< false: the model has answered it
  std::vector<std::string> chosen = {};
  std::vector<LikelyValue> likeliest = {};
};
NLOHMANN_DEFINE_TYPE_NON_INTRUSIVE(AskedField, name, is_open, chosen, likeliest)

/// Says which thresholds a case has met.
struct ReviewGoal {
  double target = 0;
  std::string field = {}, value = {};  ///< whose recall is the target; empty: the accuracy is
  std::string basis = {};
  std::map<std::string, double> of_fields = {};  ///< replace the target; 0: the field has none
  double target_of(const std::string& name) const {
    return of_fields.contains(name) ? of_fields.at(name) : target;
  }
  auto operator<=>(const ReviewGoal&) const = default;
};
NLOHMANN_DEFINE_TYPE_NON_INTRUSIVE_WITH_DEFAULT(ReviewGoal, target, field, value, basis, of_fields)

struct ReviewCase {
  std::string key, patient = {}, case_id = {};
  bool is_check = false;  ///< it was drawn at random, and all its fields are asked
  ReviewGoal goal = {};
  std::vector<QueuedNote> notes = {};
  std::vector<AskedField> fields = {};
  std::map<std::string, std::vector<std::string>> decisions = {};  ///< by field

  bool is_waiting() const;
  /// Returns the case without anything that the model has said about a check.
  ReviewCase for_reviewer() const;
};
NLOHMANN_DEFINE_TYPE_NON_INTRUSIVE(ReviewCase, key, patient, case_id, is_check, goal, notes, fields,
                                   decisions)

/// Only one thread at a time may use it. Errors of all functions: those of SqliteDatabase.
class ReviewQueue {
 public:
  /// Errors: not_found, unsupported (another version).
  static Result<ReviewQueue> open(const std::filesystem::path& file);
  /// Creates the file, or replaces its scores. Errors: mismatch (it is that of another model).
  static Result<ReviewQueue> store(const std::filesystem::path& file, ReviewedModel model);

  const ReviewedModel& model() const { return model_; }

  /// Adds or renews cases, and gives them their earlier decisions. A case without fields no longer
  /// waits.
  Status add(std::span<ReviewCase> cases);
  /// Errors: not_found.
  Result<ReviewCase> find(const std::string& key);
  /// Returns the key of the waiting case that was shown longest ago or never, or else nothing. Two
  /// reviewers thus get different cases, and a skipped one returns after all others.
  Result<std::string> show_next();
  /// Stores a decision, unless the field has another one than `replaced`. Errors: not_found;
  /// invalid_config (the values); unavailable (that conflict).
  Status decide(const std::string& key, const std::string& field, std::vector<std::string> values,
                const std::vector<std::string>& replaced = {});

  /// Deletes the cases of these patients with their decisions, overwrites their bytes in the file,
  /// and returns their number.
  Result<std::size_t> erase_patients(const std::function<bool(const std::string&)>& is_erased);

  enum class Part : std::uint8_t { waiting, decided, newest_checks };
  Status for_each(Part part, const std::function<void(const ReviewCase&)>& take);
  /// Returns the numbers of cases as {waiting, waiting_checks, reviewed}.
  Result<nlohmann::ordered_json> counts();

 private:
  explicit ReviewQueue(SqliteDatabase database) : database_{std::move(database)} {}
  Status write(const ReviewCase& one);

  SqliteDatabase database_;
  ReviewedModel model_;
};

}  // namespace hippocrypt::app
