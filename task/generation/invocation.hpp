#pragma once
// Finds the tokens that open an answer, from which on an activated adapter acts.
//
// They end every prompt of the task. So their last occurrence in a prompt, which is where PEFT and
// llama.cpp activate the adapter too, is at its end, whatever the note contains.

#include "task/sequences/text_codec.hpp"

namespace hippocrypt::task {

inline constexpr std::size_t most_invocation_tokens = 6;

/// Errors: invalid_config (the task has no answers, or its prompts end with the note); those of
/// single_text_prompt.
Result<TokenIds> find_invocation(const TextCodec& codec);

/// Errors: also invalid_config (not every prompt ends with `tokens`).
Status check_invocation(const TextCodec& codec, const TokenIds& tokens);

}  // namespace hippocrypt::task
