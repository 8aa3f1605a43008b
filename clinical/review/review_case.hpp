#pragma once
// A case for review, the decisions about it, and the model that has asked for them.

#include <map>
#include <nlohmann/json.hpp>

#include "clinical/review/thresholds.hpp"
#include "hippocrypt/result.hpp"

namespace hippocrypt::app {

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
NLOHMANN_DEFINE_TYPE_NON_INTRUSIVE_WITH_DEFAULT(ScoredAnswer, confidence, is_right, patient,
                                                is_blank)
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
  std::string run = {};             ///< the folder of the model's run, if it has one
  bool marks_blanks = false;  ///< The scores of release 0.4.0 did not say which answers are blank.
};
NLOHMANN_DEFINE_TYPE_NON_INTRUSIVE_WITH_DEFAULT(ReviewedModel, identity, marks, fields, by_case,
                                                by_note, basis, salt, counts_rows, weaker_promise,
                                                heldout_cases, run, marks_blanks)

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

/// One answer of a reviewer for one field. It never changes: a correction is a further decision.
struct Decision {
  std::string field;
  std::vector<std::string> values;
  std::string reviewer = {}, time = {};   ///< in UTC; release 0.3.0 recorded neither
  std::string source = {};                ///< "console", or names an annotation
  std::string key = {};                   ///< of the case with the text that the reviewer saw
  std::vector<std::string> digests = {};  ///< of those notes
  bool is_of_part = false;                ///< The reviewer saw one note apart from its case.
  std::string model = {};                 ///< as in ReviewCase
};
NLOHMANN_DEFINE_TYPE_NON_INTRUSIVE(Decision, field, values, reviewer, time, source, key, digests,
                                   is_of_part, model)

/// Says where a text stands among the hospital's notes, whatever it says.
struct CasePlace {
  std::string owner = {};  ///< the case that gets the decisions; empty: only the text is known
  std::string name = {};   ///< the notes of that case; a new text under it replaces the earlier one
  bool is_part = false;    ///< It is one note, answered apart from its case.
};
NLOHMANN_DEFINE_TYPE_NON_INTRUSIVE_WITH_DEFAULT(CasePlace, owner, name, is_part)

/// Holds a case with one version of its text, which `key` identifies.
struct ReviewCase {
  std::string key, patient = {}, case_id = {};
  bool is_check = false;  ///< it was drawn at random, and all its fields are asked
  ReviewGoal goal = {};
  std::vector<QueuedNote> notes = {};
  std::vector<AskedField> fields = {};        ///< those that are asked
  std::vector<AskedField> other_fields = {};  ///< those that the model has answered
  CasePlace place = {};
  std::string text_id = {};  ///< identifies the patient and the notes' texts
  std::string model = {};    ///< identifies the marks of the model that has asked
  bool is_text_dropped = false;

  // The store derives these from all decisions about the owner.
  std::map<std::string, std::vector<std::string>> decisions = {};  ///< the newest, by field
  std::vector<std::string> changed = {};  ///< fields that were decided before some text was there
  std::vector<Decision> history = {};     ///< the oldest first
  std::int64_t revision = 0;              ///< grows with each decision; 0: there is none
  bool is_current = true;                 ///< false: the case has a newer text

  bool has_changed(const std::string& field) const;
  /// Returns the fields that a reviewer still has to decide or to confirm.
  std::vector<std::string> waiting_fields() const;
  bool is_waiting() const { return !waiting_fields().empty(); }
  /// Returns the case without anything that the model has said about a check.
  ReviewCase for_reviewer() const;
  /// Removes the notes' texts, and keeps their IDs and digests.
  void drop_text();
};
NLOHMANN_DEFINE_TYPE_NON_INTRUSIVE_WITH_DEFAULT(ReviewCase, key, patient, case_id, is_check, goal,
                                                notes, fields, other_fields, place, text_id, model,
                                                is_text_dropped, decisions, changed, history,
                                                is_current)

/// Says how the notes of a table or a request are named and grouped.
struct CaseNaming {
  bool by_case = true;             ///< false: each note is answered alone
  bool has_note_ids = false;       ///< false: the notes are named by their positions
  bool keeps_similar_ids = false;  ///< The patients 0042 and 42 differ.
};

/// Sets the place and the text's ID of a case that has its IDs and its notes.
void locate_case(ReviewCase& one, const CaseNaming& naming);

/// Returns the same text for all spellings of a patient's ID.
std::string patient_key(const std::string& id);

/// Returns a decision's values without repetitions, in order. Errors: invalid_config.
Result<std::vector<std::string>> checked_values(const ReviewField& field,
                                                std::vector<std::string> values,
                                                bool allows_unlisted);

}  // namespace hippocrypt::app
