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

inline constexpr Finding message_lists{.key = "message_lists",
                                       .words = "lists that are read as turns of a conversation",
                                       .differs_in_earlier_run = true};

/// Returns whether `json` is a list whose first entry has a speaker and a text.
bool begins_with_message(std::string_view json, const ReadOptions& options);

/// Replaces messages as Python or NumPy print them by a list in JSON, and returns whether there
/// were any. Errors: malformed (such a list is damaged).
Result<bool> convert_python_messages(std::string& value, NoteSource& source);

/// Reads a list of messages without their use of tools. A text that is a list of parts is joined,
/// and other JSON stays compact JSON. The source counts what is left out. Errors: malformed.
Result<std::vector<Turn>> read_messages(std::string_view list, NoteSource& source);

/// Returns the text of a list of parts such as {"type": "text", "text": "..."}, a line for each,
/// and nothing for other JSON. The parts of tools set `uses_tool`. Errors: malformed (a part is an
/// image or the like).
Result<std::optional<std::string>> read_text_parts(std::string_view json, NoteSource& source,
                                                   bool& uses_tool);

/// Reads a list of messages, of pairs of a question and its answer, or of both in turn. Errors:
/// malformed.
Result<std::vector<Turn>> read_history(std::string_view list, NoteSource& source);

/// Counts the note if its text holds the special tokens of a chat template.
void count_chat_markers(const Note& note, NoteFileReport& report);

}  // namespace hippocrypt::notes
