#pragma once
// The patterns by which published vocabularies divide text into words, within which byte pairs are
// merged.

#include <string_view>

namespace hippocrypt::model {

/// How a vocabulary wants text divided.
enum class SplitPattern {
  gpt2,    ///< contractions, words, numbers and signs, each with a space before
  llama3,  ///< up to three digits together, line breaks with what is before them
  qwen2,   ///< llama3's with single digits
  smollm,  ///< gpt2's after every digit has been split off
};

/// "gpt2", "llama3", …
const char* to_string(SplitPattern pattern);
/// The regular expression as tokenizer.json files give it; smollm's is gpt2's, after Digits.
std::string_view published_regex(SplitPattern pattern);
/// Returns one expression that finds the pattern's words in a single step.
std::string_view word_regex(SplitPattern pattern);

}  // namespace hippocrypt::model
