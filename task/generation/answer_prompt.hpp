#pragma once
// Builds the one prompt format of the task generation, for training and for every use of a model.

#include <span>

#include "task/answers/exchange.hpp"
#include "task/task_model.hpp"

namespace hippocrypt::task {

/// Returns whether the task's prompts are rendered by the model's template itself. A task with the
/// settings of release 0.4.0 keeps the built-in format, if there is one.
bool uses_own_template(const TextCodec& codec);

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

/// Returns the whole prompt for one text, in a task of any type. Errors: the same.
Result<TokenIds> single_text_prompt(const TextCodec& codec, const std::string& text);

/// Returns the public tokens with which a task's prompts for single texts begin, which may be more
/// than those. Errors: the same.
Result<TokenIds> public_beginning(const TextCodec& codec);

struct Prompt {
  TokenIds tokens;
  bool is_cut = false;
  bool wants_answer = false;  ///< What follows is an answer, which has no outer white space.
  std::string input = {};     ///< is the whole last message, from which the answer may quote
};

/// Returns the prompt with at most task.window tokens of input, and with `most_tokens` in all. The
/// longest messages lose their middle, and a long conversation its oldest turns. It exceeds the
/// limit only if hardly any input is left. Errors: the same.
Result<Prompt> fitted_prompt(const TextCodec& codec, std::span<const model::ChatMessage> messages,
                             std::size_t most_tokens, std::optional<bool> thinking = {});

/// Does the same, so that the model's context has room for an answer behind the
/// prompt. Errors: also invalid_config (it has none).
Result<Prompt> prompt_before_answer(const TextCodec& codec,
                                    std::span<const model::ChatMessage> messages,
                                    std::size_t context, std::optional<bool> thinking = {});

/// Returns what the model writes after a prompt, with the token that ends it.
Result<TokenIds> answer_tokens(const TextCodec& codec, const std::string& answer);

/// Returns the token with which a trained answer ends, if the model has one.
std::optional<model::TokenId> end_of_answer(const TextCodec& codec);

}  // namespace hippocrypt::task
