#pragma once
// Builds the one prompt format of the task generation, for training and for every use of a model.

#include <span>

#include "task/answers/exchange.hpp"
#include "task/task_model.hpp"

namespace hippocrypt::task {

/// Returns whether conversations can be written in a model's chat template.
bool has_chat_format(std::string_view chat_template);

/// Returns the text before the answer: the instruction, the examples, and the messages with the
/// user's in the template. A plain text leaves out TextCodec::plain_examples(). A model that can
/// think is told not to, unless `thinking` says so. Errors: unsupported (the format is chat, and
/// the model has none); those of render_chat.
Result<model::RenderedChat> render_prompt(const TextCodec& codec, Messages messages,
                                          std::optional<bool> thinking = {});

/// Returns the tokens of that text, however many they are. Errors: also the tokenizer's.
Result<TokenIds> whole_prompt(const TextCodec& codec, Messages messages,
                              std::optional<bool> thinking = {});

/// Returns the public tokens that begin every prompt of a task with examples, of any type, and
/// nothing for other tasks. Training sequences leave them out. Errors: those of whole_prompt.
Result<TokenIds> prompt_prefix(const TextCodec& codec);

struct FittedPrompt {
  TokenIds tokens;  ///< exceed the limit only if hardly any input is left
  bool is_cut = false;
};

/// Returns the prompt with at most task.window tokens of input, and with `most_tokens` in all. The
/// longest messages lose their middle, and a long conversation its oldest turns. Errors: the same.
Result<FittedPrompt> fitted_prompt(const TextCodec& codec,
                                   std::span<const model::ChatMessage> messages,
                                   std::size_t most_tokens);

/// Does the same, so that the model's context has room for task.max_answer_tokens behind the
/// prompt. Errors: also invalid_config (it has none).
Result<FittedPrompt> prompt_before_answer(const TextCodec& codec,
                                          std::span<const model::ChatMessage> messages,
                                          std::size_t context);

/// Returns what the model writes after a prompt, with the token that ends it.
Result<TokenIds> answer_tokens(const TextCodec& codec, const std::string& answer);

}  // namespace hippocrypt::task
