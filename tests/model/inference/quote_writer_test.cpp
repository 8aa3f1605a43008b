// Answers whose values can only be spans of a text, whatever a model's logits are.

#include "model/inference/quote_writer.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <cmath>
#include <limits>
#include <nlohmann/json.hpp>
#include <set>

#include "base/word_boundary.hpp"
#include "tests/model/tokenizer/tokenizer_fixture.hpp"

namespace hippocrypt::model {
namespace {

using ::testing::ElementsAre;

class QuoteWriterTest : public ::testing::Test {
 protected:
  /// Returns the bytes, and tokens that reach over quotation marks, escapes and whole values.
  static Tokenizer vocabulary() {
    TokenizerParts parts = byte_parts();
    for (const char* token :
         {"{\"",  "\":[\"", "\",\"",        "\"],\"", "\"]}",   "\"(",    ")\",\"", "\",\"a\",\"",
          "\\\"", "\\n",    "\\u00",        "fever",  " fever", "fev",    "er\"",   "drug",
          "dose", " {",     "\xb8\xad\xe6", "\n\n",   ")\n",    "\ndrug", ": a"}) {
      parts.tokens.emplace_back(token);
    }
    return Tokenizer::create(std::move(parts)).value();
  }

  /// Writes as a model that wants `wish`, and prefers long tokens, until it leaves that text.
  QuoteWriter follow(std::string_view text, std::string_view wish, bool is_free = false) const {
    QuoteWriter writer{trie_, kinds_, text, {.is_free = is_free, .has_lines = wish[0] == '\n'}};
    while (!writer.is_done() && wish.starts_with(writer.answer()) && writer.answer() != wish) {
      std::vector<float> logits(tokenizer_.vocab_size());
      for (const TokenId token : trie_.tokens()) {
        const std::string_view bytes = trie_.bytes_of(token);
        if (!wish.substr(writer.answer().size()).starts_with(bytes)) continue;
        logits[token] = 50.0F + static_cast<float>(bytes.size());
      }
      EXPECT_TRUE(writer.write(logits));
    }
    return writer;
  }

  /// Each step gives the tokens that the model considers, with their relative probabilities.
  void write_steps(QuoteWriter& writer,
                   const std::vector<std::map<std::string, float>>& steps) const {
    for (const auto& weights : steps) {
      std::vector<float> logits(tokenizer_.vocab_size(), -100.0F);
      for (const TokenId token : trie_.tokens()) {
        const auto weight = weights.find(std::string{trie_.bytes_of(token)});
        if (weight != weights.end()) logits[token] = std::log(weight->second);
      }
      ASSERT_TRUE(writer.write(logits));
    }
  }

  /// Returns the texts at the places of a value as JSON spells it; none if it cannot be written.
  std::vector<std::string> quoted(const std::string& text, const std::string& value) const {
    const std::string wish = R"({"drug":[")" + value + R"("]})";
    const QuoteWriter writer = follow(text, wish);
    std::vector<std::string> texts;
    if (writer.answer() != wish) return texts;
    for (const auto [begin, end] : writer.quotes().at(0).places) {
      texts.push_back(text.substr(begin, end - begin));
    }
    return texts;
  }

  void expect_spans_once(const QuoteWriter& writer, const std::string& text, bool is_free) const {
    std::set<std::pair<std::size_t, std::string>> seen;
    for (const Quote& quote : writer.quotes()) {
      EXPECT_TRUE(seen.emplace(quote.kind, lower(quote.value)).second) << writer.answer();
      EXPECT_TRUE(quote.probability >= 0.0 && quote.probability <= 1.0);
      EXPECT_TRUE(is_free || !quote.places.empty()) << writer.answer();
      for (const auto [begin, end] : quote.places) {
        EXPECT_EQ(lower(with_single_spaces(text.substr(begin, end - begin))), lower(quote.value));
        EXPECT_TRUE(is_word_boundary(text, begin) && is_word_boundary(text, end));
      }
    }
  }

  Tokenizer tokenizer_ = vocabulary();
  TokenTrie trie_{tokenizer_, tokenizer_.vocab_size(), {}};
  std::vector<std::string> kinds_{"dose", "drug", "drug \"x\""};
};

TEST_F(QuoteWriterTest, WhateverTheLogitsValuesAreSpansAndTheAnswerParses) {
  const std::vector<std::string> pieces{
      "a",      "fever",      "Fever",        "(",     ")",   "\"", "\\", "/",    ",",
      " ",      " ",          "\n",           "\t ",   "2.5", "mg", "-",  "\x01", "\xff",
      "\u00a0", "\U0001F600", "\u4e2d\u6587", "\u00fc"};
  SeededSequence random{45, "quotes"};
  std::size_t complete = 0, quotes = 0;
  for (int round = 0; round < 1200; ++round) {
    std::string text;
    for (std::size_t n = random.below(12); n > 0; --n) text += pieces[random.below(pieces.size())];
    const bool is_free = round % 4 == 0, has_lines = round >= 600;
    QuoteWriter writer{trie_, kinds_, text, {.is_free = is_free, .has_lines = has_lines}};
    std::vector<float> logits(tokenizer_.vocab_size());
    for (int token = 0; token < 200 && !writer.is_done(); ++token) {
      for (float& logit : logits) logit = static_cast<float>(random.below(4000)) / 100.0F;
      logits['\\'] += static_cast<float>(round % 3);
      ASSERT_TRUE(writer.write(logits));
    }
    ASSERT_EQ(writer.is_done(), writer.is_complete()) << "a dead end: " << writer.answer();
    const std::string& answer = writer.answer();
    EXPECT_EQ(has_lines ? answer.ends_with("\n\n") : nlohmann::json::accept(answer),
              writer.is_complete())
        << answer;
    expect_spans_once(writer, text, is_free);
    complete += writer.is_complete() ? 1U : 0U;
    quotes += writer.quotes().size();
  }
  EXPECT_GT(complete, 900U);
  EXPECT_GT(quotes, 900U);
}

TEST_F(QuoteWriterTest, ValuesBeginAndEndAtWordBoundaries) {
  for (const auto& [text, value] : std::vector<std::pair<std::string, std::string>>{
           {"DM-associated", "DM"},
           {"takes 75mg", "75"},
           {"(fever).", "(fever)"},
           {"\u201cfever\u201d", "fever"},
           {"\u60a3\u8005\u53d1\u70ed\u4e86", "\u53d1\u70ed"},
           {"\u505aCT\u4e86", "CT"}}) {
    EXPECT_THAT(quoted(text, value), ElementsAre(value)) << text;
  }
  for (const auto& [text, value] :
       std::vector<std::pair<std::string, std::string>>{{"central pain", "entral pain"},
                                                        {"fevers", "fever"},
                                                        {"G\u00fcrtelrose", "rtelrose"},
                                                        {"2.5 mg", "5 mg"},
                                                        {"2.5 mg", "2"},
                                                        {"B12", "B"},
                                                        {"T2DM", "DM"},
                                                        {"a fever b", " fever"},
                                                        {"a fever b", "fever "},
                                                        {"fever", ""},
                                                        {"fever", "cough"}}) {
    EXPECT_THAT(quoted(text, value), ElementsAre()) << text << ": " << value;
  }
}

TEST_F(QuoteWriterTest, AValueMayBeSpelledInEveryWayThatTrainingFilesDo) {
  EXPECT_THAT(quoted("Chest\n  pain, chest pain", "chest pain"),
              ElementsAre("Chest\n  pain", "chest pain"));
  EXPECT_THAT(quoted("chest\n  pain", R"(chest\n  pain)"), ElementsAre("chest\n  pain"));
  EXPECT_THAT(quoted("5\u00a0mg", "5 mg"), ElementsAre("5\u00a0mg"));
  EXPECT_THAT(quoted(R"(a "b" \ c)", R"(\"b\" \\)"), ElementsAre(R"("b" \)"));
  EXPECT_THAT(quoted("m\u00fcde \U0001F600", "m\\u00FCde \\ud83d\\ude00"),
              ElementsAre("m\u00fcde \U0001F600"));
  EXPECT_THAT(quoted("mu\u0308de", "m\u00fcde"), ElementsAre("mu\u0308de"));
}

TEST_F(QuoteWriterTest, AModelThatRepeatsItselfMustEndTheList) {
  std::string wish = R"({"drug":[")";
  for (int i = 0; i < 20; ++i) wish += R"(fever",")";
  for (const bool is_free : {false, true}) {
    const QuoteWriter writer = follow("a fever", wish, is_free);
    EXPECT_FALSE(wish.starts_with(writer.answer()));
    EXPECT_LT(writer.answer().size(), 50U) << writer.answer();
    EXPECT_EQ(writer.quotes().at(0).value, "fever");
  }
}

TEST_F(QuoteWriterTest, AValueThatIsNotEndedIsNoQuoteAndAFreeOneHasNoPlace) {
  EXPECT_EQ(follow("a fever", R"({"drug":["a","fever)").quotes().size(), 1U);
  const QuoteWriter free = follow("a fever", R"({"drug":["cough","fever"]})", true);
  ASSERT_EQ(free.quotes().size(), 2U);
  EXPECT_TRUE(free.quotes()[0].places.empty());
  EXPECT_EQ(free.quotes()[1].places.at(0).begin, 2U);
}

TEST_F(QuoteWriterTest, DoubtAboutTheNextValueDoesNotCountAgainstThisOne) {
  // The model is sure of everything, except that it ends the list with the probability 0.75.
  const std::vector<std::map<std::string, float>> steps{{{"{\"", 1}},
                                                        {{"drug", 1}},
                                                        {{"\":[\"", 1}},
                                                        {{"a", 1}},
                                                        {{"\",\"", 1}, {"\"]}", 3}},
                                                        {{"fever", 1}, {"x", 1}},
                                                        {{"\"]}", 1}}};
  QuoteWriter writer{trie_, kinds_, "a fever", {.dictated = R"({"drug":["a","fever"]})"}};
  write_steps(writer, steps);
  ASSERT_TRUE(writer.is_complete());
  EXPECT_NEAR(writer.quotes().at(0).probability, 1.0, 1e-6);
  EXPECT_NEAR(writer.quotes().at(1).probability, 0.25 * 0.5, 1e-6);  // "x" is no span, but counts
}

TEST_F(QuoteWriterTest, LinesSpellValuesAsTheyAreAndKeepTheOrderOfKinds) {
  const std::string text = "Fever (\"a\"\n\\ b)";
  const QuoteWriter writer = follow(text, "\ndose: fever\ndrug: (\"a\" \\ b)\ndrug: a\n\n");
  ASSERT_TRUE(writer.is_complete()) << writer.answer();
  ASSERT_EQ(writer.quotes().size(), 3U);
  EXPECT_EQ(writer.quotes()[0].kind, 0U);
  EXPECT_EQ(writer.quotes()[1].value, R"(("a" \ b))");
  EXPECT_EQ(writer.quotes()[1].places.at(0).end, text.size());
  EXPECT_EQ(writer.quotes()[2].kind, 1U);
  for (const std::string wish : {"\ndrug: a\ndose: b\n\n", "\ndrug: cough\n\n", "\ndrug: \n\n",
                                 "\ndose: a\ndose: a\ndose: a\ndose: a\n\n"}) {
    EXPECT_NE(follow(text, wish).answer(), wish);
  }
}

TEST_F(QuoteWriterTest, APlausibleKindIsTriedAndKeptOnlyWithALikelyValue) {
  const auto kinds_found = [this](bool tries, float dose, float wrong_value) {
    QuoteWriter writer{
        trie_, kinds_, "a fever", {.has_lines = true, .tries_plausible_kinds = tries}};
    write_steps(writer, {{{"\n", 1}},
                         {{"dose", dose}, {"drug", 1}},
                         {{": a", 1}, {"x", wrong_value}},
                         {{"\n", 1}}});
    // The next line is unlikely too, but its kind is the model's own choice.
    write_steps(writer, {{{"drug", 1}}, {{":", 1}}, {{" fever", 1}, {"x", 99}}, {{"\n", 1}}});
    std::vector<std::string> found;
    for (const Quote& quote : writer.quotes()) found.push_back(kinds_.at(quote.kind));
    return found;
  };
  EXPECT_THAT(kinds_found(true, 0.5F, 1), ElementsAre("dose", "drug"));
  EXPECT_THAT(kinds_found(true, 0.5F, 9), ElementsAre("drug"));
  EXPECT_THAT(kinds_found(true, 0.2F, 1), ElementsAre("drug", "drug"));
  EXPECT_THAT(kinds_found(false, 0.5F, 1), ElementsAre("drug", "drug"));
}

TEST_F(QuoteWriterTest, TheEndOfTheTextEndsLinesOnlyBetweenThem) {
  const std::vector<TokenId> ends{0};
  const TokenTrie trie{tokenizer_, tokenizer_.vocab_size(), ends};
  std::vector<float> logits(tokenizer_.vocab_size());
  logits[0] = 9.0F;
  for (const std::string dictated : {"", "\ndrug: fever\n"}) {
    QuoteWriter writer{trie, kinds_, "a fever", {.dictated = dictated, .has_lines = true}};
    TokenId last = 1;
    for (int i = 0; i < 40 && !writer.is_done(); ++i) last = writer.write(logits).value();
    EXPECT_TRUE(writer.is_complete());
    EXPECT_EQ(last, 0U);
    EXPECT_EQ(writer.quotes().size(), dictated.empty() ? 0U : 1U) << writer.answer();
  }
}

TEST_F(QuoteWriterTest, LogitsThatAreNotFiniteAreAnError) {
  QuoteWriter writer{trie_, kinds_, "a", {}};
  std::vector<float> logits(tokenizer_.vocab_size());
  logits[3] = std::numeric_limits<float>::quiet_NaN();
  EXPECT_EQ(writer.write(logits).error().code, Errc::not_finite);
}

TEST(TokenTrie, FindsWhatTestingEachTokenFindsInFewerSteps) {
  const Tokenizer tokenizer = trained_tokenizer(400);
  const std::vector<TokenId> left_out{tokenizer.encode("a")->front()};
  const TokenTrie trie{tokenizer, 340, left_out};
  const auto is_taken = [](char byte) { return byte >= 'a' && byte <= 'n'; };
  std::vector<TokenId> expected;
  std::size_t bytes = 0, steps = 0;
  for (TokenId token = 0; token < 340; ++token) {
    const std::string& text = tokenizer.parts().tokens.at(token);
    bytes += text.size();
    if (!text.empty() && text != "a" && std::ranges::all_of(text, is_taken)) {
      expected.push_back(token);
    }
  }
  const auto found =
      trie.walk([&](std::size_t, char byte) { return ++steps > 0 && is_taken(byte); });
  EXPECT_THAT(found, testing::UnorderedElementsAreArray(expected));
  EXPECT_LT(steps, bytes * 2 / 3);
}

}  // namespace
}  // namespace hippocrypt::model
