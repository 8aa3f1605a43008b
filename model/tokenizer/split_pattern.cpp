#include "model/tokenizer/split_pattern.hpp"

#include <array>

namespace hippocrypt::model {

const char* to_string(SplitPattern pattern) {
  constexpr std::array names{"gpt2", "llama3", "qwen2", "smollm"};
  return names.at(static_cast<std::size_t>(pattern));
}

std::string_view published_regex(SplitPattern pattern) {
  switch (pattern) {
    case SplitPattern::gpt2:
    case SplitPattern::smollm:
      return R"('s|'t|'re|'ve|'m|'ll|'d| ?\p{L}+| ?\p{N}+| ?[^\s\p{L}\p{N}]+|\s+(?!\S)|\s+)";
    case SplitPattern::llama3:
      return R"((?i:'s|'t|'re|'ve|'m|'ll|'d)|[^\r\n\p{L}\p{N}]?\p{L}+|\p{N}{1,3}|)"
             R"( ?[^\s\p{L}\p{N}]+[\r\n]*|\s*[\r\n]+|\s+(?!\S)|\s+)";
    case SplitPattern::qwen2:
      return R"((?i:'s|'t|'re|'ve|'m|'ll|'d)|[^\r\n\p{L}\p{N}]?\p{L}+|\p{N}|)"
             R"( ?[^\s\p{L}\p{N}]+[\r\n]*|\s*[\r\n]+|\s+(?!\S)|\s+)";
  }
  return {};
}

std::string_view word_regex(SplitPattern pattern) {
  if (pattern != SplitPattern::smollm) return published_regex(pattern);
  // This is GPT-2's expression (openai/gpt-2, encoder.py) on each stretch between digits: a digit
  // ends white space as the end of a text does.
  return R"('s|'t|'re|'ve|'m|'ll|'d| ?\p{L}+|\p{N}| ?[^\s\p{L}\p{N}]+|\s+(?![^\p{N}\s])|\s+)";
}

}  // namespace hippocrypt::model
