#pragma once
// Finds a Jinja template's chat format by rendering sample conversations with both. The template
// never sees a real conversation.

#include <string_view>

#include "model/tokenizer/chat.hpp"

namespace hippocrypt::model {

/// Returns the style that gives the template's text for every sample, if there is one.
std::optional<ChatStyle> probe_chat_template(std::string_view chat_template);

}  // namespace hippocrypt::model
