#pragma once
// Spells out a decoder's prompt for its model card, as text and as Python.

#include <string>
#include <string_view>

#include "task/config/task_config.hpp"

namespace hippocrypt::app {

/// Shows spaces and line breaks, in a form that JSON and Python both read.
std::string string_literal(std::string_view text);

/// Returns the messages of a chat in that form. `content` is the user's, as a literal.
std::string messages_literal(const task::TaskConfig& task, const std::string& content);

/// Returns the lines that set `ids` to a plain prompt. `text` is the filled template, as code.
std::string plain_prompt_lines(const task::TaskConfig& task, const std::string& text);

/// Returns a plain prompt with the place of the note left open.
std::string plain_prompt_text(const task::TaskConfig& task);

/// Returns a space and the sentence that explains how examples end there, if the task has any.
std::string end_of_text_remark(const task::TaskConfig& task);

}  // namespace hippocrypt::app
