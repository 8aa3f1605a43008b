#pragma once
// Fits the quotes for an answer into its limit of tokens.

#include "hippocrypt/generation.hpp"
#include "task/answers/quotes.hpp"
#include "task/sequences/text_codec.hpp"

namespace hippocrypt::task {

struct QuoteLines {
  std::string text;     ///< has a line break before each quote
  bool is_cut = false;  ///< A quote had no room.
  bool replaces_answer = false;
};

/// Returns the lines for an answer that the model has ended. The highest scores get room first, and
/// the lines keep the input's order. Errors: the tokenizer's.
Result<QuoteLines> quote_lines(const TextCodec& codec, const SelectedSentences& selected,
                               const Generation::Sequence& answer, std::size_t max_tokens);

}  // namespace hippocrypt::task
