#pragma once
// Writes the prompt of the task generation for other software, which then needs only an input.

#include <string>
#include <vector>

#include "task/sequences/text_codec.hpp"

namespace hippocrypt::app {

/// Returns the text before, between and after messages with these roles. Errors: those
/// of task::render_prompt.
Result<std::vector<std::string>> prompt_pieces(const task::TextCodec& codec,
                                               const std::vector<std::string>& roles);

/// Returns a chat template in Jinja with the instruction, the examples and the task's template.
Result<std::string> trained_chat_template(const task::TextCodec& codec);

}  // namespace hippocrypt::app
