#pragma once
// Which field of a JSON object, or column of a table, is the text, the patient and so on.

#include <array>
#include <cstdint>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "hippocrypt/result.hpp"
#include "task/notes/note_report.hpp"
#include "task/notes/read_options.hpp"

namespace hippocrypt::notes {

/// What a field can be. A note is a text; a prompt with its completion; an instruction with its
/// output, and often an input; or messages.
enum class FieldRole : std::uint8_t {
  other,
  patient,
  note,
  speciality,
  split,
  line,     // numbers the rows of a note that has several
  label,    // a document's labels, or its spans
  system,   // chosen only beside a prompt, an instruction or messages
  history,  // likewise
  text,     // from here on: what a text is made of
  prompt,
  completion,
  instruction,
  input,
  output,
  messages,
};
inline constexpr std::size_t field_role_count = 16;

inline bool is_answer_role(FieldRole role) {
  return role == FieldRole::completion || role == FieldRole::output;
}

/// A role, other than the text, whose field the user may name and the summary states.
struct NamedRole {
  FieldRole role;
  std::string ReadOptions::*option;
  std::string FieldNames::*used;
};
inline constexpr NamedRole named_roles[] = {
    {FieldRole::patient, &ReadOptions::patient, &FieldNames::patient},
    {FieldRole::note, &ReadOptions::note, &FieldNames::note},
    {FieldRole::split, &ReadOptions::split, &FieldNames::split},
    {FieldRole::line, &ReadOptions::line, &FieldNames::line},
    {FieldRole::label, &ReadOptions::label, &FieldNames::label},
};

/// Where each role is among the fields of a record.
class FieldChoice {
 public:
  std::optional<std::size_t> operator[](FieldRole role) const {
    return places_[static_cast<std::size_t>(role)];
  }
  void set(FieldRole role, std::optional<std::size_t> place) {
    places_[static_cast<std::size_t>(role)] = place;
  }
  bool uses(std::size_t place) const;
  /// Returns the places of all that a model is given, without the answer.
  std::vector<std::size_t> inputs() const;

  /// Has a place for each placeholder of PairReading::input; empty: the input is not composed.
  std::vector<std::size_t> parts = {};
  std::vector<std::size_t> answer_parts = {};  ///< likewise, for ReadOptions::answer

 private:
  std::array<std::optional<std::size_t>, field_role_count> places_;
};

/// Names from a file in a message: the first few, shortened.
std::string list_names(std::span<const std::string> names, std::size_t most = 12);

/// Returns the role of a name where the user has named no field.
FieldRole usual_role(std::string_view name);

/// Returns whether a field with this name usually holds an input or a part of one.
bool is_input_name(std::string_view name);

class FieldFinder {
 public:
  /// Without `needs_text`, records are rows of a label file.
  explicit FieldFinder(ReadOptions names = {}, bool needs_text = true);

  /// Letter case, spaces, '_' and '-' make no difference.
  FieldRole role_of(std::string_view name) const;
  /// Picks one field for each role; the text in one of its four forms. Errors: malformed (no field
  /// can be the text, or several can; the message says how to name one), invalid_config (a named
  /// line number without a note's ID).
  Result<FieldChoice> choose(std::span<const std::string> names) const;
  /// Returns whether a name marks the header of a table in which no name has a role.
  bool is_weak_column(std::string_view name) const;
  /// Returns whether the template of the input names this field.
  bool is_in_template(std::string_view name) const;
  /// Returns whether the answer is a template that names this field.
  bool is_answer_part(std::string_view name) const;
  bool is_trained_column(std::string_view name) const;
  /// Returns whether `choose` must see this field even if it has no role.
  bool wants(std::string_view name) const;
  /// Blanks the names in a table's header that would add to the input of a trained model. A JSON
  /// record keeps them, because a field that few records have is not among the trained columns.
  std::vector<std::string> without_untrained(std::vector<std::string> header) const;
  const ReadOptions& names() const { return names_; }

 private:
  // These are in input_columns.cpp, as is `choose`.
  Result<FieldChoice> choose_input(std::vector<std::string> names) const;
  /// Returns the places of the answer's columns, and leaves one field of that name in `names`.
  Result<std::vector<std::size_t>> join_answer_parts(std::vector<std::string>& names) const;
  bool has_trained_input(std::span<const std::string> names) const;
  Result<FieldChoice> choose_trained(std::vector<std::string> names) const;
  Result<FieldChoice> choose_composed(std::vector<std::string> names) const;
  /// Returns the field for {text} in the template.
  Result<std::size_t> place_of_text(std::vector<std::string> names) const;
  /// Chooses as if the user had named `text`, or nothing if that is empty.
  Result<FieldChoice> choose_with_text(std::span<const std::string> names, std::string text) const;

  /// Chooses by the user's options and the usual names alone.
  Result<FieldChoice> choose_usual(std::span<const std::string> names) const;
  /// Returns whether `name` is taken rather than `other`, which has the same role.
  bool is_better(FieldRole role, const std::string& name, const std::string& other) const;
  /// Completes the choice where the user has named the answer. Errors: malformed.
  Status choose_named_pair(FieldChoice& choice, std::span<const std::string> names) const;
  /// Chooses the text in one of its forms.
  Status choose_text(FieldChoice& choice, std::span<const std::string> names) const;
  /// Drops the line number unless there are a note's ID and a plain text to join.
  Status keep_rows_with_note(FieldChoice& choice, std::span<const std::string> names) const;

  ReadOptions names_;
  bool needs_text_;
  std::vector<std::string> template_columns_, answer_columns_;
  FieldRole text_form_ = FieldRole::other;  // of the text that the caller names; other: of none
};

}  // namespace hippocrypt::notes
