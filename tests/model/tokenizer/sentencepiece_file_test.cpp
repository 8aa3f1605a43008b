#include "model/tokenizer/sentencepiece_file.hpp"

#include <gtest/gtest.h>

#include "model/tokenizer/tokenizer_gguf.hpp"
#include "tests/model/tokenizer/sentencepiece_builder.hpp"
#include "tests/model/tokenizer/tokenizer_fixture.hpp"

namespace hippocrypt::model {
namespace sentencepiece_file_test {

constexpr const char* name = "tokenizer.model";

Result<GgufVocabulary> parse(const SentencePieceSettings& settings) {
  return parse_sentencepiece_file(sentencepiece_file(settings), name);
}

TEST(SentencePieceFileTest, IsTheVocabularyOfATokenizer) {
  auto vocabulary = parse_sentencepiece_file(sentencepiece_file(), name);
  ASSERT_TRUE(vocabulary.has_value()) << to_string(vocabulary.error());
  EXPECT_EQ(vocabulary->bos, 1u);
  EXPECT_EQ(vocabulary->eos, 2u);
  EXPECT_FALSE(vocabulary->padding.has_value());
  const auto tokenizer = tokenizer_from_gguf(*std::move(vocabulary), name);
  ASSERT_TRUE(tokenizer.has_value()) << to_string(tokenizer.error());
  // "ab" comes before "▁a", and "c" is a byte.
  EXPECT_EQ(*tokenizer->encode("ab ac", {.add_special = true}), (Ids{1, 259, 262, 263, 3 + 'c'}));
  EXPECT_EQ(parse({.adds_prefix = false})->add_space_prefix, false);
}

TEST(SentencePieceFileTest, NamesWhatNeedsATokenizerJson) {
  const std::vector<std::pair<SentencePieceSettings, const char*>> cases{
      {{.model_type = 1}, "is a Unigram model"},
      {{.model_type = 3}, "is neither a BPE nor a Unigram model"},
      {{.falls_back = false}, "has no byte fallback"},
      {{.removes_spaces = true}, "removes spaces"},
      {{.charsmap = "x"}, "normalises characters"}};
  for (const auto& [settings, phrase] : cases) {
    expect_error(parse(settings), Errc::unsupported, phrase);
    expect_error(parse(settings), Errc::unsupported, "add the model's tokenizer.json");
  }
}

TEST(SentencePieceFileTest, RefusesBytesThatAreNone) {
  // Llama 3's file of that name holds lines of Base64 and ranks.
  for (const std::string_view bytes : {"", "IQ== 0\nIg== 1\n", "\x0A\xFF",
                                       "\x0A\x05"
                                       "ab"}) {
    expect_error(parse_sentencepiece_file(bytes, name), Errc::malformed,
                 "is not a whole SentencePiece file");
  }
  std::string many;
  for (std::size_t i = 0; i <= max_vocab_size; ++i) many += std::string_view{"\x0A\0", 2};
  expect_error(parse_sentencepiece_file(many, name), Errc::limit_exceeded, "524288 tokens");
}

TEST(SentencePieceFileTest, SurvivesTruncationAndMutation) {
  const std::string whole = sentencepiece_file();
  SeededSequence random{41, "tokenizer.model mutations"};
  for (int round = 0; round < 500; ++round) {
    std::string bytes = whole;
    if (round % 3 == 0) bytes.resize(random.below(bytes.size()));
    for (std::size_t i = round % 3 == 0 ? 0 : 1 + random.below(3); i > 0; --i) {
      bytes[random.below(bytes.size())] = static_cast<char>(random.below(256));
    }
    auto vocabulary = parse_sentencepiece_file(bytes, name);
    if (!vocabulary) continue;
    const auto tokenizer = tokenizer_from_gguf(*std::move(vocabulary), name);
    EXPECT_TRUE(!tokenizer || tokenizer->encode("the one").has_value());
  }
}

}  // namespace sentencepiece_file_test
}  // namespace hippocrypt::model
