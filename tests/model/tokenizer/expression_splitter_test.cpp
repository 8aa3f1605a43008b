#include "model/tokenizer/expression_splitter.hpp"

#include <gtest/gtest.h>

#include "model/tokenizer/gguf_splits.hpp"
#include "model/tokenizer/tokenizer_json.hpp"
#include "tests/model/tokenizer/tokenizer_fixture.hpp"

namespace hippocrypt::model {
namespace expression_splitter_test {

using Words = std::vector<std::string_view>;

Result<Words> words_by(const std::vector<SplitStep>& steps, std::string_view text) {
  HIPPOCRYPT_TRY(const auto splitter, ExpressionSplitter::create(steps));
  Words words;
  HIPPOCRYPT_TRY_VOID(splitter.split(text, [&](std::string_view word) { words.push_back(word); }));
  return words;
}

TEST(ExpressionSplitterTest, EachStepDividesTheWordsOfTheLast) {
  const SplitStep digits{R"(\p{N}{1,2})"}, letters{R"([\p{L}\p{M}]+)"};
  EXPECT_EQ(words_by({digits, letters}, "ne\u0301e, 120/80").value(),
            (Words{"ne\u0301e", ", ", "12", "0", "/", "80"}));
  EXPECT_EQ(words_by({{letters.expression, true}}, "a, b").value(), (Words{"a", "b"}));
  EXPECT_EQ(words_by({{"x*"}}, "äbxxc").value(), (Words{"ä", "b", "xx", "c"}));
  EXPECT_EQ(words_by({letters}, "x\xFF\xFEy").value(), (Words{"x", "\xFF\xFE", "y"}));
}

TEST(ExpressionSplitterTest, OneExpressionGivesTheWordsOfSmolLmsTwoSteps) {
  const std::vector<SplitStep> published{{R"(\p{N})"},
                                         {std::string{published_regex(SplitPattern::smollm)}}};
  const auto two_steps = ExpressionSplitter::create(published).value();
  const std::string_view letters = "s' \n\t1.E";
  for (std::size_t code = 0; code < 32768; ++code) {
    std::string text;
    for (std::size_t rest = code; text.size() < 5; rest /= letters.size())
      text += letters[rest % letters.size()];
    Words words;
    ASSERT_TRUE(two_steps.split(text, [&](std::string_view word) { words.push_back(word); }));
    ASSERT_EQ(words_by_pattern(text, SplitPattern::smollm), words) << text;
  }
}

TEST(ExpressionSplitterTest, StopsExponentialAndQuadraticExpressions) {
  for (const char* slow : {"(a+)+b", "a*+b|a", "(?=a*b)a"})
    expect_error(words_by({{slow}}, std::string(4000, 'a')), Errc::limit_exceeded, "too much time");
}

TEST(ExpressionSplitterTest, PublishedExpressionsTakeLongRunsOfAnyCharacter) {
  for (const char* name : {"tekken", "gpt-4o", "qwen35"}) {
    TokenizerParts parts;
    ASSERT_TRUE(set_gguf_split(name, parts).has_value());
    EXPECT_EQ(gguf_split_name(parts).value(), name);
    for (const char* piece : {" ", "\n", " \n", "A", "a", "1", "-", "\u0301", "A\u0301", "\t1"}) {
      std::string text;
      while (text.size() < 30'000) text += piece;
      EXPECT_TRUE(words_by(parts.split_steps, text + "!").has_value()) << name << piece;
    }
  }
}

TEST(ExpressionSplitterTest, RefusesWhatItWouldReadDifferently) {
  for (const char* other :
       {"[a-z&&[^b]]", "\\h", "a{1,3}+", "(a)\\1", "(?m).", "(*ACCEPT)", "a\\Kb"})
    expect_error(words_by({{other}}, "a"), Errc::unsupported, "unsupported construct");
  for (const char* wrong : {"(", "\\", "\\p{"})
    expect_error(words_by({{wrong}}, "a"), Errc::unsupported, "invalid");
}

TEST(ExpressionSplitterTest, AWrittenTokenizerKeepsItsExpression) {
  TokenizerParts parts = byte_parts();
  parts.split_steps = {{"[ab]", true}};
  const auto read =
      parse_tokenizer_json(render_tokenizer_json(Tokenizer::create(parts).value()), "");
  EXPECT_EQ(tokens_of(read.value(), "acb"), (std::vector<std::string>{"a", "b"}));
}

}  // namespace expression_splitter_test

}  // namespace hippocrypt::model
