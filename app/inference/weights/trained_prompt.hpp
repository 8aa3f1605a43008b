#pragma once
// Writes the prompt of the task generation for other software, which then needs only an input.
// Merged folders, GGUF files, Modelfiles and model cards are all made from it.

#include "task/config/exported_prompt.hpp"
#include "task/sequences/text_codec.hpp"

namespace hippocrypt::app {

/// Errors: those of task::render_prompt and check_written_prompt.
Result<task::ExportedPrompt> trained_prompt(const task::TextCodec& codec);

/// Returns the prompt that a written chat template makes of one input. Errors: unsupported.
Result<std::string> render_written_prompt(const std::string& chat_template,
                                          const std::string& input);

/// Compares what a written template and tokenizer make of sample inputs with the tokens of
/// training. The reader puts `beginning` first, unless the template has. Errors: unsupported.
Status check_written_prompt(const task::TextCodec& trained, const std::string& chat_template,
                            const model::Tokenizer& tokenizer,
                            const task::TokenIds& beginning = {});

}  // namespace hippocrypt::app
