#pragma once
// Notes that are read with ReadOptions::is_verbatim, so that results join back to their file.

#include <cstddef>
#include <string_view>

#include "task/notes/note_file.hpp"
#include "task/notes/prompt_pair.hpp"

namespace hippocrypt::notes {

/// Returns the options with which notes are read for a table of results.
inline ReadOptions verbatim_reading(ReadOptions options) {
  options.is_verbatim = true;
  options.needs_patients = false;
  return options;
}

/// Returns the cell, field, message or file in which offsets count, as a view into the note. Where
/// several fields were joined into a prompt, the reader appends the one with the document to
/// Note::kept, after the values of the `kept_fields` that were asked for.
inline std::string_view own_text_of(const Note& note, std::size_t kept_fields) {
  const auto without_question = [&note](std::string_view text) {
    const bool asks = (note.has_facts() || !note.prompt.empty()) && text.ends_with(facts_question);
    return text.substr(0, text.size() - (asks ? facts_question.size() : 0));
  };
  std::string_view whole = note.prompt.empty() ? note.text : without_question(note.prompt);
  for (const Turn& turn : note.turns) {
    if (turn.role == Role::user) whole = turn.text;
  }
  if (!note.kept || note.kept->size() == kept_fields) return whole;
  const std::string_view field = without_question(note.kept->back());
  const std::size_t begin = whole.rfind(field);
  return begin == std::string_view::npos ? whole : whole.substr(begin, field.size());
}

}  // namespace hippocrypt::notes
