#pragma once
// Where in a document the offsets of an annotation tool point. Tools count characters, UTF-16 units
// or bytes, a line break as one or two, and with or without a byte order mark. Some count
// tokens, and some include the end.

#include <string_view>
#include <vector>

#include "hippocrypt/result.hpp"
#include "task/notes/note_report.hpp"
#include "task/notes/read_options.hpp"
#include "task/notes/reading/marks.hpp"

namespace hippocrypt::notes {

inline constexpr Finding cut_words{
    "cut_words",
    "spans that begin or end inside a word (check how they count, and say so with --offsets)",
    true};
inline constexpr Finding empty_spans{"empty_spans",
                                     "spans left out, as they have no text or no kind", true, true};

/// Turns the pieces of all mentions into bytes of `text`, by the way of counting that fits this
/// document best. A mention whose quote stands elsewhere nearby is moved there, and one whose quote
/// does not is removed; `report` counts both. Errors: malformed (a mention without a quote lies
/// outside the text), limit_exceeded (the mentions cover the text dozens of times).
Status locate_mentions(std::string_view text, Marks& marks, const ReadOptions& options,
                       NoteFileReport& report);

/// Turns offsets in characters into bytes of `text`. Returns false if they lie outside it, or cover
/// it dozens of times.
bool locate_characters(std::string_view text, std::vector<Mark>& mentions);

/// Makes every line break '\n' and removes those at the end, and a cell's outer spaces. The
/// mentions move with their bytes.
void clean_document(std::string& text, std::vector<Mark>& mentions, bool is_cell);

}  // namespace hippocrypt::notes
