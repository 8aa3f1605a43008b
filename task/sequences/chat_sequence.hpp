#pragma once
// A conversation as tokens, and which of them are the assistant's.

#include <cstddef>
#include <vector>

#include "model/tokenizer/chat.hpp"
#include "task/notes/note.hpp"
#include "task/sequences/token_sequence.hpp"

namespace hippocrypt::task {

/// The ids of the turns in the model's chat format. Learned are all but the first, or without
/// `learns_all` what the assistant says and the token that ends it. Turns beyond
/// `max_tokens` need not be marked. Errors: those of render_chat and encode_chat.
Result<TokenSequence> chat_sequence(const model::Tokenizer& tokenizer,
                                    const model::ChatStyle& style,
                                    const std::vector<notes::Turn>& turns, bool learns_all,
                                    std::size_t max_tokens);

}  // namespace hippocrypt::task
