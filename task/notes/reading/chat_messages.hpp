#pragma once
// The messages of a conversation in JSON, as OpenAI's API, ShareGPT and LLaMA-Factory write them.

#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "hippocrypt/result.hpp"
#include "task/notes/note.hpp"
#include "task/notes/note_report.hpp"

namespace hippocrypt::notes {

class NoteSource;

/// Returns whether `json` is a list whose first entry has a speaker and a text.
bool begins_with_message(std::string_view json);

/// Reads a list of messages. A text that is a list of parts is joined, and one that is other JSON
/// stays compact JSON. The source counts the parts of messages that are left out. Errors:
/// malformed.
Result<std::vector<Turn>> read_messages(std::string_view list, NoteSource& source);

/// Returns the text of a list of parts such as {"type": "text", "text": "..."}, a line for each,
/// and nothing for other JSON. Errors: malformed (a part is an image or the like).
Result<std::optional<std::string>> read_text_parts(std::string_view json, NoteSource& source);

/// Reads a list of messages, of pairs of a question and its answer, or of both in turn. Errors:
/// malformed.
Result<std::vector<Turn>> read_history(std::string_view list, NoteSource& source);

/// Counts the note if its text holds the special tokens of a chat template.
void count_chat_markers(const Note& note, NoteFileReport& report);

}  // namespace hippocrypt::notes
