#define PCRE2_CODE_UNIT_WIDTH 8
#include "model/tokenizer/split_pattern.hpp"

#include <gtest/gtest.h>
#include <pcre2.h>

#include <string>

#include "base/random.hpp"
#include "base/utf8.hpp"
#include "tests/model/tokenizer/tokenizer_fixture.hpp"

namespace hippocrypt::model {
namespace {

using Words = std::vector<std::string_view>;

TEST(SplitPatternTest, DividesAsGpt2Does) {
  EXPECT_EQ(words_by_pattern(""), Words{});
  EXPECT_EQ(words_by_pattern("Hello world"), (Words{"Hello", " world"}));
  EXPECT_EQ(words_by_pattern("they're  not 12.5%!"),
            (Words{"they", "'re", " ", " not", " 12", ".", "5", "%!"}));
  EXPECT_EQ(words_by_pattern("IT'S it's"), (Words{"IT", "'", "S", " it", "'s"}));
  EXPECT_EQ(words_by_pattern("a\n\n b  "), (Words{"a", "\n\n", " b", "  "}));
  EXPECT_EQ(words_by_pattern("x\t\ty"), (Words{"x", "\t", "\t", "y"}));
  EXPECT_EQ(words_by_pattern("\u4e2d\u6587\u00b2 \u0663"),
            (Words{"\u4e2d\u6587", "\u00b2", " \u0663"}));
}

TEST(SplitPatternTest, TakesUnicodesWhiteSpace) {
  for (const char* space : {"\u0085", "\u00a0", "\u1680", "\u2003", "\u2028", "\u202f", "\u3000"}) {
    const std::string text = std::string{"a"} + space + "b";
    EXPECT_EQ(words_by_pattern(text), (Words{"a", space, "b"}));
  }
  // No white space since Unicode 6.3, though PCRE2's \s has it.
  EXPECT_EQ(words_by_pattern("a \u180e!"), (Words{"a", " \u180e!"}));
}

TEST(SplitPatternTest, GivesBytesThatAreNotUtf8WordsOfTheirOwn) {
  EXPECT_EQ(words_by_pattern("ab\xFF\xFE cd"), (Words{"ab", "\xFF\xFE", " cd"}));
  EXPECT_EQ(words_by_pattern("\x80"), (Words{"\x80"}));
  EXPECT_EQ(words_by_pattern("caf\xC3"), (Words{"caf", "\xC3"}));
  EXPECT_EQ(words_by_pattern("  \xED\xA0\x80x"), (Words{"  ", "\xED\xA0\x80", "x"}));
}

TEST(SplitPatternTest, WordsJoinUpToTheText) {
  SeededSequence random{29, "joins"};
  for (int round = 0; round < 300; ++round) {
    std::string text;
    for (std::size_t i = random.below(80); i > 0; --i) {
      text += static_cast<char>(random.below(2) == 0 ? random.below(256) : 32 + random.below(3));
    }
    std::string joined;
    for (const auto word : words_by_pattern(text)) {
      EXPECT_FALSE(word.empty());
      joined += word;
    }
    ASSERT_EQ(joined, text);
  }
}

TEST(SplitPatternTest, TakesLongRunsOfAnyCharacter) {
  using enum SplitPattern;
  for (const SplitPattern pattern : {gpt2, llama3, qwen2, smollm}) {
    for (const char* unit : {" ", "\n", " \n", "a", "1", ".", "'s", "\u3000"}) {
      std::string text;
      while (text.size() < 100'000) text += unit;
      text += 'x';
      EXPECT_EQ(words_by_pattern(text, pattern).back().back(), 'x') << to_string(pattern);
    }
  }
}

/// PCRE2's own check, as an independent opinion.
bool pcre2_says_valid(const std::string& text) {
  int code = 0;
  PCRE2_SIZE where = 0;
  pcre2_code* pattern =
      pcre2_compile(reinterpret_cast<PCRE2_SPTR>("x"), 1, PCRE2_UTF, &code, &where, nullptr);
  pcre2_match_data* data = pcre2_match_data_create(1, nullptr);
  const int result = pcre2_match(pattern, reinterpret_cast<PCRE2_SPTR>(text.data()), text.size(), 0,
                                 0, data, nullptr);
  pcre2_match_data_free(data);
  pcre2_code_free(pattern);
  return result >= PCRE2_ERROR_PARTIAL;
}

TEST(Utf8, AgreesWithPcre2OnRandomBytes) {
  // Bytes at the borders of the ranges, where mistakes would be.
  using std::string_view_literals::operator""sv;
  const std::string_view borders =
      "\x00\x7F\x80\x8F\x90\x9F\xA0\xBF\xC0\xC1\xC2\xDF\xE0\xE1\xEC\xED\xEE\xEF\xF0\xF1\xF3\xF4"
      "\xF5\xFF"sv;
  SeededSequence random{31, "utf8"};
  std::size_t valid = 0;
  for (int round = 0; round < 20000; ++round) {
    std::string text;
    for (std::size_t i = random.below(5); i > 0; --i) {
      text += random.below(4) == 0 ? static_cast<char>(random.below(256))
                                   : borders[random.below(borders.size())];
    }
    const bool ours = valid_utf8_prefix(text) == text.size();
    ASSERT_EQ(ours, pcre2_says_valid(text));
    valid += ours ? 1 : 0;
  }
  EXPECT_GT(valid, 1000u);
}

TEST(Utf8, MeasuresSequences) {
  EXPECT_EQ(utf8_sequence_size(""), 0u);
  EXPECT_EQ(utf8_sequence_size("a"), 1u);
  EXPECT_EQ(utf8_sequence_size("\u00e9x"), 2u);
  EXPECT_EQ(utf8_sequence_size("\u4e2d"), 3u);
  EXPECT_EQ(utf8_sequence_size("\U0010FFFF"), 4u);
  EXPECT_EQ(valid_utf8_prefix("ab\xC3"), 2u);
}

}  // namespace
}  // namespace hippocrypt::model
