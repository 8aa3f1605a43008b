#pragma once
// The messages of a conversation in JSON, in the layouts of OpenAI, Anthropic and ShareGPT.

#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "hippocrypt/result.hpp"
#include "task/notes/note.hpp"
#include "task/notes/note_report.hpp"
#include "task/notes/read_options.hpp"

namespace hippocrypt::notes {

class NoteSource;

/// Returns whether `json` is a list whose first entry has a speaker and a text.
bool begins_with_message(std::string_view json, const ReadOptions& options);

/// Returns whether a value is a list of messages: in JSON if it `may_be_json`, or as Python or
/// NumPy print it, which is replaced by JSON. Errors: malformed (such a list is damaged).
Result<bool> make_message_list(std::string& value, bool may_be_json, NoteSource& source);

/// Reads a list of messages without their use of tools. A text that is a list of parts is joined,
/// and other JSON stays compact JSON. The source counts what is left out. Errors: malformed.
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
