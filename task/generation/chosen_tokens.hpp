#pragma once
// Most tokens of an answer with lists are forced: after "snowb", only the rest of one name can
// follow. The others choose between values, so they are what a model must learn, and what it may be
// unsure of.

#include "model/inference/generation.hpp"
#include "task/config/answer_form.hpp"
#include "task/sequences/text_codec.hpp"

namespace hippocrypt::task {

/// Returns, for each token of an answer, whether it is learned. These are the choices, and a sample
/// of the forced tokens that depends on the prompt alone.
std::vector<bool> learned_answer_tokens(const AnswerForm& form, const model::Tokenizer& tokenizer,
                                        const TokenIds& prompt, const TokenIds& answer);

/// Returns the probability of each field's choices, among the tokens that the lists allowed.
std::vector<double> field_confidences(const AnswerForm& form, const model::Tokenizer& tokenizer,
                                      std::span<const model::TokenScore> scores);

}  // namespace hippocrypt::task
