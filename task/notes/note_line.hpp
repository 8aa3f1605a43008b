#pragma once
// One line of the project's own note files.

#include <string>
#include <string_view>
#include <vector>

#include "hippocrypt/result.hpp"
#include "task/notes/note.hpp"

namespace hippocrypt::notes {

inline constexpr std::size_t max_name_bytes = 128;  ///< patient_id, note_id, speciality

/// Returns whether a name is short enough and has no control characters.
bool is_fit_name(std::string_view name);
/// The ids and the speciality of a note. Errors: malformed (too long, or with control characters).
Status check_names(const Note& note);

/// Whether there is nothing but white space.
bool is_blank(std::string_view text);
/// Whether the assistant says anything.
bool has_answer(const std::vector<Turn>& turns);

/// The line of `note` without a line break; without patient_id where that is empty. Errors:
/// malformed (note_id, speciality or the text is missing, or something is not UTF-8).
Result<std::string> print_note_line(const Note& note);

}  // namespace hippocrypt::notes
