#pragma once
// Whether the spans of a note still fit its prompt, which may have been edited or masked.

#include <string_view>

#include "notes/note.hpp"

namespace hippocrypt::notes {

/// Returns the value of the fact that `span` marks in `prompt`, in which it must lie.
std::string_view value_of_span(const Span& span, std::string_view prompt);

/// Returns whether the note has spans, and they mark exactly the facts of its completion.
bool has_valid_spans(const Note& note);

/// Removes the spans and keeps the labels. Whoever changes a prompt calls it.
void drop_spans(Note& note);

}  // namespace hippocrypt::notes
