#pragma once
// The fields of a written answer, and their valid values. A template such as "{harm}; {part}" in
// task.answer_column gives the fields. Without one, they are those of task.answer_values, with "; "
// between them.

#include <map>
#include <span>

#include "task/config/task_config.hpp"

namespace hippocrypt::task {

struct AnswerValue {
  std::string_view name;       ///< is what a model writes
  std::string_view code = {};  ///< Notes may have this instead.
};

struct AnswerField {
  std::string name;
  std::string after = {};                ///< separates it from the next field, or ends the answer
  std::vector<AnswerValue> values = {};  ///< Without any, the field holds free text.

  /// Returns the listed value with this name or code, compared as labels are, or else null.
  const AnswerValue* find(std::string_view text) const;
  /// Returns `after` without the white space around its signs. That beside a word belongs to it.
  std::string_view separator() const;
  bool has_codes() const;
};

struct AnswerPart {
  std::string_view text = {};                  ///< has no outer white space
  std::size_t begin = std::string_view::npos;  ///< is npos if the answer ends before this field
};

class AnswerForm {
 public:
  explicit AnswerForm(const TaskConfig& task);
  /// Returns the form that this thread has last made, if it is the task's, since long lists are
  /// slow to parse for every note.
  static std::shared_ptr<const AnswerForm> of(const TaskConfig& task);

  /// Returns none if the answer is one free text, or if nothing tells where its fields end.
  const std::vector<AnswerField>& fields() const { return fields_; }
  /// Returns the text before the first field.
  const std::string& opening() const { return opening_; }
  /// Returns how an answer ends if all fields behind this one are blank.
  std::string ending_after(std::size_t field) const;

  /// Returns a part for each field. One ends at its first separator, unless that is within a listed
  /// value.
  std::vector<AnswerPart> split(std::string_view answer) const;
  /// Returns the places of the fields in which the answer has a value that their list lacks.
  std::vector<std::size_t> unlisted_fields(std::string_view answer) const;
  /// Returns the answer with the listed name in place of each code or other spelling.
  std::string as_listed(std::string_view answer) const;
  /// Does the same, and leaves a field blank if its list lacks the value. A model cannot write such
  /// a value, and would otherwise be forced to a wrong one.
  std::string as_learned(std::string_view answer) const;
  /// Returns the answer that has one of these values in each field.
  std::string joined(std::span<const std::string_view> values) const;
  bool lists_every_field() const;

 private:
  std::string respelled(std::string_view answer, bool keeps_unlisted) const;

  SharedList entries_;  ///< The values point into these.
  std::string answer_column_;
  std::string opening_;
  std::vector<AnswerField> fields_;
};

/// Counts the written answers in which a field has a value that its list lacks.
struct UnlistedAnswers {
  std::string field;
  std::size_t notes = 0;
  bool are_most = false;
};

/// Takes the number of notes with each answer. Returns an entry for each field that has such
/// answers.
std::vector<UnlistedAnswers> unlisted_answers(
    const AnswerForm& form, const std::map<std::string, std::size_t>& notes_of_answer);

/// Returns the fields that a template names, or none for the name of a single column.
std::vector<std::string> composed_columns(const std::string& answer_column);

/// Returns an entry of task.answer_values.
std::string answer_value_entry(std::string_view field, AnswerValue value);

/// Returns what is wrong with task.answer_values, or nothing.
std::string answer_value_fault(const TaskConfig& task);

}  // namespace hippocrypt::task
