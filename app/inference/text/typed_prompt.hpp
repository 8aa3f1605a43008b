#pragma once
// Reads a text or messages that did not come from a file of notes, as a table's row is read.

#include "task/generation/text_writer.hpp"

namespace hippocrypt::app {

/// Returns an error if the model can take no messages. Errors: unsupported.
Status expect_chat_format(const task::TextWriter& writer);

/// Returns the prompt for messages, of which the last is the user's. A model that has learned to
/// write answers is asked as in training, and any other gets them unchanged. Errors: those of
/// expect_chat_format, convert_markup and prompt_before_answer; malformed (a role).
Result<task::Prompt> prompt_of_messages(const task::TextWriter& writer,
                                        const task::Messages& messages,
                                        const GenerateOptions& options);

/// Returns the prompt for one text, which such a model takes as the user's message. `notices`
/// receives what another task's template has changed. Errors: the same; invalid_config (no text).
Result<task::Prompt> prompt_of_text(const task::TextWriter& writer, std::string_view text,
                                    const GenerateOptions& options, std::vector<Notice>& notices);

/// Returns a warning if a conversation is not how this task was trained.
std::vector<Notice> chat_warnings(const task::TaskConfig& learned);

/// Returns a warning for each way in which the input or an answer was cut.
std::vector<Notice> cut_warnings(const Generation& generation, const task::TaskConfig& learned);

}  // namespace hippocrypt::app
