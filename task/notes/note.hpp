#pragma once
// A clinical note, and notes grouped by the patient they belong to.

#include <cstdint>
#include <memory>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "base/sha256.hpp"
#include "task/notes/annotations.hpp"

namespace hippocrypt::notes {

/// What a note is for. All notes of a patient have the same split.
enum class Split : std::uint8_t {
  train,
  heldout,
};

/// "train" or "heldout".
std::string_view to_string(Split split);

/// Who speaks in a conversation.
enum class Role : std::uint8_t {
  system,
  user,
  assistant,
};

/// "system", "user" or "assistant".
std::string_view to_string(Role role);

/// What one of them says.
struct Turn {
  Role role = Role::user;
  std::string text;
  bool is_learned = true;  ///< It is false for an answer that its file marks as context only.

  bool operator==(const Turn&) const = default;
};

/// One note: a document, a free prompt with its completion, or a conversation. Each may have
/// labels, and a document may have facts. All text is UTF-8.
struct Note {
  std::string patient_id;
  std::string note_id;  ///< distinct within the patient
  std::string speciality;
  std::string text;  ///< the document, or the completion of `prompt`; empty where there are turns
  Split split = Split::train;
  std::string prompt = {};       ///< empty: none
  std::vector<Turn> turns = {};  ///< of a conversation; empty: none
  std::size_t line = 0;          ///< for messages; in a folder, the number of the text; 0: unknown
  std::shared_ptr<const Annotations> annotations = {};  ///< null: none
  /// The values of ReadOptions::kept_fields; null: none were asked for.
  std::shared_ptr<const std::vector<std::string>> kept = {};
  /// Holds ReadOptions::annotated; null: that is empty.
  std::shared_ptr<const std::vector<std::string>> annotated_values = {};
  /// A patient's notes with the same ID are one case, such as a stay. It is the patient's ID if the
  /// patient is the case, and empty if the note is a case of its own.
  std::string case_id = {};
  bool is_uncoded = false;  ///< its labels are unknown, which differs from having none
  /// The right answer to its last input is nothing: `text`, or the last turn, is empty.
  bool has_blank_answer = false;

  /// Compares all but the line and the two lists that reading options give.
  bool operator==(const Note& other) const;

  /// Returns the annotations, which are empty if there are none.
  const Annotations& known() const;
  /// Replaces the annotations; empty ones take no memory.
  void annotate(Annotations all);
  /// Returns what the note is annotated for (task/config/annotated.hpp).
  std::span<const std::string> annotated() const {
    return annotated_values ? *annotated_values : std::span<const std::string>{};
  }
  bool has_facts() const { return annotations && annotations->has_facts; }
  /// Returns whether the note is a document without facts.
  bool is_plain() const { return prompt.empty() && turns.empty() && !has_facts(); }
};

/// All notes of one patient, in the order of the file. The unit of privacy.
struct Patient {
  std::string patient_id;
  std::vector<Note> notes;
};

/// All that a note says: the turns, one a line, or both parts of its prompt_pair.
std::string whole_text(const Note& note);

/// Records what the notes are annotated for.
void declare_annotated(std::span<Note> notes, std::vector<std::string> values);

/// The patients of `split`, in the order of their first notes.
std::vector<Patient> group_by_patient(std::span<const Note> notes, Split split);

/// Returns the same patients as positions in `notes`, so that no note is copied.
std::vector<std::vector<std::uint32_t>> positions_by_patient(std::span<const Note> notes,
                                                             Split split);

/// Returns a text that exactly the notes of one case share, or none for a case of its own.
inline std::string case_key(const Note& note) {
  return note.case_id.empty() ? std::string{} : note.patient_id + '\n' + note.case_id;
}

/// Returns the cases as positions in `notes`, in the order of their first notes.
std::vector<std::vector<std::uint32_t>> positions_by_case(std::span<const Note> notes);

/// SHA-256 over the sorted pairs (patient_id, whole_text) of the train split: the same whatever the
/// order of the lines and the held-out notes, so that copies of a data folder are recognised.
Hash256 dataset_fingerprint(std::span<const Note> notes);

}  // namespace hippocrypt::notes
