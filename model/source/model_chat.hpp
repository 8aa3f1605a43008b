#pragma once
// Finds out how a model's conversations are rendered.

#include "model/source/open_model.hpp"
#include "model/tokenizer/chat.hpp"

namespace hippocrypt::model {

/// Returns nothing for a model without a chat template. The style uses the template itself unless a
/// built-in format renders alike, and has a refusal if neither can be used.
std::optional<ChatStyle> chat_style_of(const ModelText& text);
std::optional<ChatStyle> chat_style_of(const ModelBundle& bundle);

/// Returns whether conversations can be rendered for the model.
bool can_chat(const ModelBundle& bundle);

}  // namespace hippocrypt::model
