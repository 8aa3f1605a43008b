#pragma once
// Fits the quotes for an answer into the tokens that the model has left unused.

#include "task/answers/quotes.hpp"
#include "task/sequences/text_codec.hpp"

namespace hippocrypt::task {

struct QuoteLines {
  std::string text;     ///< has a line break before each quote
  bool is_cut = false;  ///< A quote had no room.
};

/// Gives room to the highest scores first, and keeps the quotes' order. Errors: the tokenizer's.
Result<QuoteLines> fit_quote_lines(const TextCodec& codec, std::span<const Quote> quotes,
                                   std::size_t tokens);

}  // namespace hippocrypt::task
