#pragma once
// Finds out how a model's conversations are rendered.

#include "model/source/open_model.hpp"
#include "model/tokenizer/chat.hpp"

namespace hippocrypt::model {

/// Returns nothing for a model without a chat template. The style uses the template itself unless a
/// built-in format renders alike, and has a refusal if neither can be used. It parses and tries the
/// template, so use the result that an opened model has.
std::optional<ChatStyle> chat_style_of(const ModelText& text);

}  // namespace hippocrypt::model
