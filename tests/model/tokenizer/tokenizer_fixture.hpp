#pragma once
// Texts and small vocabularies for the tokenizer's tests.

#include <gtest/gtest.h>

#include <string>
#include <string_view>
#include <vector>

#include "base/random.hpp"
#include "hippocrypt/result.hpp"
#include "model/tokenizer/bpe_trainer.hpp"
#include "model/tokenizer/expression_splitter.hpp"
#include "model/tokenizer/tokenizer.hpp"
#include "tests/model/files/file_fixture.hpp"

namespace hippocrypt::model {

using Ids = std::vector<TokenId>;

/// Seeded sentences of invented words in several scripts, with digits, line breaks and
/// contractions.
inline std::vector<std::string> sample_texts(std::size_t count = 40, std::size_t words = 60) {
  const std::vector<std::string> vocabulary{
      "the",        "then",         "there",     "patient", "patient's", "patients",
      "they're",    "fever",        "12",        "120/80",  "mg",        "2024",
      "na\u00efve", "\u4e2d\u6587", "caf\u00e9", "ECG",     "other",     "another",
      "mother",     "banana",       "bandana",   "an",      "can't",     "\U0001F600"};
  const std::vector<std::string> gaps{" ", " ", " ", " ", "  ", ", ", ".\n", "\n\n", "\t", ""};
  SeededSequence random{23, "sample texts"};
  std::vector<std::string> out(count);
  for (std::string& text : out) {
    for (std::size_t i = 0; i < words; ++i) {
      text += vocabulary[random.below(vocabulary.size())] + gaps[random.below(gaps.size())];
    }
  }
  return out;
}

inline std::vector<std::string_view> views(const std::vector<std::string>& texts) {
  return {texts.begin(), texts.end()};
}

inline const std::vector<std::string>& special_names() {
  static const std::vector<std::string> names{"<|bos|>", "<|eos|>", "<|pad|>"};
  return names;
}

/// Trained on sample_texts().
inline Tokenizer trained_tokenizer(std::size_t vocab_size = 350) {
  const auto texts = sample_texts();
  return train_bpe(views(texts), vocab_size, special_names()).value();
}

/// The byte values with their own ids, no merges.
inline TokenizerParts byte_parts() {
  TokenizerParts parts;
  for (int byte = 0; byte < 256; ++byte) parts.tokens.emplace_back(1, static_cast<char>(byte));
  return parts;
}

/// The bytes of each token that `text` becomes.
inline std::vector<std::string> tokens_of(const Tokenizer& tokenizer, std::string_view text) {
  std::vector<std::string> out;
  const auto ids = tokenizer.encode(text);
  for (const TokenId id : *ids) out.push_back(tokenizer.parts().tokens[id]);
  return out;
}

/// Steps of a tokenizer.json, one after the other.
inline Json sequence(const char* members, Json list) {
  return {{"type", "Sequence"}, {members, std::move(list)}};
}

inline std::vector<std::string_view> words_by_pattern(std::string_view text,
                                                      SplitPattern pattern = SplitPattern::gpt2) {
  static const std::array splitters{ExpressionSplitter::of_pattern(SplitPattern::gpt2),
                                    ExpressionSplitter::of_pattern(SplitPattern::llama3),
                                    ExpressionSplitter::of_pattern(SplitPattern::qwen2),
                                    ExpressionSplitter::of_pattern(SplitPattern::smollm)};
  std::vector<std::string_view> words;
  const Status status =
      splitters.at(static_cast<std::size_t>(pattern)).split(text, [&](std::string_view word) {
        words.push_back(word);
      });
  EXPECT_TRUE(status.has_value());
  return words;
}

}  // namespace hippocrypt::model
