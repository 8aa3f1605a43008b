// What a schema allows, and texts that are written along it.

#include "model/inference/json_schema.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <map>
#include <nlohmann/json.hpp>

#include "tests/model/inference/engine_support.hpp"
#include "tests/model/math/math_support.hpp"
#include "tests/model/tokenizer/tokenizer_fixture.hpp"

namespace hippocrypt::model {
namespace {

using ::testing::HasSubstr;

/// Whether the whole text fits.
bool fits(const std::string& schema, const std::string& text) {
  auto automaton = json_automaton(schema, "schema");
  EXPECT_TRUE(automaton) << automaton.error().detail;
  auto state = automaton->start();
  for (const char c : text) state = automaton->next(state, static_cast<std::uint8_t>(c));
  return state != ByteAutomaton::dead && automaton->ends(state);
}

TEST(JsonSchema, AllowsWhatFitsAndNothingElse) {
  struct Case {
    const char* schema;
    std::vector<std::string> good, bad;
  };
  const Case cases[] = {
      {R"({"type":"integer"})", {"0", "-7", "120"}, {"", "-", "01", "1.5", "1e3", "+1"}},
      {R"({"type":"number"})", {"0", "-0.25", "1e9", "1.5e-3"}, {".5", "1.", "1e", "--1"}},
      {R"({"type":["boolean","null"]})", {"true", "false", "null"}, {"tru", "True", "0"}},
      {R"({"enum":["a\"b",2,null]})", {R"("a\"b")", "2", "null"}, {"a", "22"}},
      {R"({"type":"string","minLength":1,"maxLength":2})",
       {R"("a")", R"("\n")", "\"\u00fc\U0001F600\""},
       {R"("")", R"("abc")", "\"\x80\"", "\"\xC3\"", "\"\n\"", R"("\x")"}},
      {R"({"type":"array","items":{"type":"integer"},"minItems":1,"maxItems":3})",
       {"[1]", "[1,2,3]"},
       {"[]", "[1,2,3,4]", "[1,]", "[1, 2]"}},
      {R"({"type":"array","items":{"type":"null"}})", {"[]", "[null,null,null]"}, {"[null null]"}},
      {R"({"type":"object","properties":{"b":{"type":"null"},"a":{"$ref":"#/$defs/x"}},)"
       R"("required":["a"],"$defs":{"x":{"anyOf":[{"const":1},{"const":"y"}]}}})",
       {R"({"a":1})", R"({"b":null,"a":"y"})"},
       {"{}", R"({"b":null})", R"({"a":1,"b":null})", R"({"a":1,"c":1})", R"({,"a":1})"}},
      {R"({"type":"object","properties":{"b":{"type":"null"},"a":{"type":"null"}}})",
       {"{}", R"({"a":null})", R"({"b":null})", R"({"b":null,"a":null})"},
       {R"({"a":null,"b":null})"}}};
  for (const auto& [schema, good, bad] : cases) {
    for (const std::string& text : good) EXPECT_TRUE(fits(schema, text)) << schema << '\n' << text;
    for (const std::string& text : bad) EXPECT_FALSE(fits(schema, text)) << schema << '\n' << text;
  }
}

TEST(JsonSchema, RefusesWhatItCouldNotKeep) {
  const std::pair<const char*, const char*> cases[] = {
      {"[1", "schema"},
      {"{}", "needs a type"},
      {R"x({"type":"string","pattern":"(?=a)"})x", "'pattern' cannot be enforced"},
      {R"({"type":"string","pattern":"(a)\\1"})", "'pattern' cannot be enforced"},
      {R"({"type":"string","format":"regex"})", "'format' cannot be enforced"},
      {R"({"properties":{"a":{"type":"string","maxlength":1}}})",
       "'maxlength' cannot be enforced during generation; remove it (in the property \"a\")"},
      {R"({"type":"number","multipleOf":0.1})", "'multipleOf' cannot be enforced"},
      {R"({"items":{"type":"string"},"uniqueItems":true})", "'uniqueItems' cannot be enforced"},
      {R"({"oneOf":[{"type":"integer"},{"type":"number"}]})", "'oneOf' cannot be enforced"},
      {R"({"oneOf":[{"properties":{"a":{}}},{"properties":{"b":{}}}]})", "two of its branches"},
      {R"({"type":"string","not":{"const":"a"}})", "'not' cannot be enforced"},
      {R"({"enum":[1],"if":{}})", "'if' cannot be enforced"},
      {R"({"type":"integer","minimum":0.2,"maximum":0.8})", "no value"},
      {R"({"type":"integer","minimum":1e40})", "no value"},
      {R"({"type":"integer","minimum":2,"maximum":1})", "maximum is less than minimum"},
      {R"({"type":"integer","minimum":"2"})", "minimum must be a number"},
      {R"({"$ref":"other.json"})", "names nothing"},
      {R"({"properties":{"a":{"$ref":"#"}},"required":["a"]})", "refers to itself"},
      {R"([{"parameters":{"const":1}},{"parameters":{"const":2}}])", "several tools"},
      {R"x({"type":"string","pattern":"((a{999}){999}){999}"})x", "too large"},
      {R"({"type":"integer","multipleOf":999983})", "too large"},
      {R"({"items":{"items":false,"maxItems":9999},"minItems":99999999999})", "too large"},
      {R"({"type":"thing"})", "'thing' is not a JSON type"},
      {R"({"$ref":"#/$defs/a","$defs":{"a":{"allOf":[{"$ref":"#/$defs/a"}]}}})",
       "refers to itself"},
      {R"({"type":"string","maxLength":1000000})", "too large"}};
  for (const auto& [schema, message] : cases) {
    const auto automaton = json_automaton(schema, "schema");
    ASSERT_FALSE(automaton) << schema;
    EXPECT_THAT(automaton.error().detail, HasSubstr(message));
  }
}

/// A model that knows nothing, with a vocabulary of bytes and some merges.
class WritingAlongASchema : public testing::Test {
 protected:
  static ModelLiteral literal(std::size_t vocab) {
    ModelLiteral literal = tiny_literal();
    literal.vocab = vocab;
    literal.max_context = 200;
    return literal;
  }
  GenerationOptions options(TokenFilter& filter, std::size_t max_tokens) const {
    return {.decoding = {.temperature = 1.5}, .max_tokens = max_tokens, .filter = &filter};
  }

  std::vector<std::string> texts_ = sample_texts();
  Tokenizer tokenizer_ = train_bpe(views(texts_), 400, {}).value();
  Model model_ = tiny_model(config_of(literal(tokenizer_.vocab_size())));
  PlainFp32Oracle oracle_{model_.base};
  Decoder decoder_{model_.config, model_.client, oracle_, nullptr, 200};
};

TEST_F(WritingAlongASchema, EveryAnswerIsWholeAndFitsHoweverFewTokensThereAre) {
  const std::string schema =
      R"({"type":"object","properties":{"name":{"type":"string"},"doses":{"type":"array",)"
      R"("items":{"type":"number"}},"sure":{"type":"boolean"}},"required":["name","sure"]})";
  TokenFilter filter{tokenizer_, json_automaton(schema, "").value(), {}};
  for (const std::size_t room : {25U, 30U, 60U, 150U}) {
    GenerationOptions sampled = options(filter, room);
    sampled.copies = 20;
    const auto report = generate_alone(decoder_, {{1, 2, 3}, sampled});
    ASSERT_TRUE(report) << report.error().detail;
    for (const GeneratedSequence& sequence : report->sequences) {
      const std::string text = tokenizer_.decode(sequence.tokens).value();
      EXPECT_TRUE(fits(schema, text)) << text;
      EXPECT_TRUE(nlohmann::json::accept(text)) << text;
      EXPECT_THAT(sequence.reason, testing::AnyOf(FinishReason::stop, FinishReason::length));
    }
  }
  const auto none = generate_alone(decoder_, {{1}, options(filter, 5)});
  ASSERT_FALSE(none);
  EXPECT_THAT(none.error().detail, HasSubstr("room for 5 tokens"));
}

TEST_F(WritingAlongASchema, OnlyAnAnswerThatTheLimitChangedSaysLength) {
  TokenFilter filter{
      tokenizer_, json_automaton(R"({"items":{"maxLength":6},"maxItems":4})", "").value(), {}};
  const auto answers = [&](std::size_t max_tokens) {
    GenerationOptions sampled = options(filter, max_tokens);
    sampled.copies = 30;
    return generate_alone(decoder_, {{1, 2, 3}, sampled}).value().sequences;
  };
  const auto whole = answers(150);
  std::map<FinishReason, int> counts;
  for (const std::size_t limit : {4U, 9U, 16U, 30U}) {
    const auto limited = answers(limit);
    for (std::size_t i = 0; i < whole.size(); ++i) {
      ASSERT_EQ(whole[i].reason, FinishReason::stop);
      const bool is_whole = limited[i].tokens == whole[i].tokens;
      EXPECT_EQ(limited[i].reason, is_whole ? FinishReason::stop : FinishReason::length);
      EXPECT_TRUE(nlohmann::json::accept(tokenizer_.decode(limited[i].tokens).value()));
      ++counts[limited[i].reason];
    }
  }
  EXPECT_GT(counts[FinishReason::stop], 0);
  EXPECT_GT(counts[FinishReason::length], 0);
}

TEST_F(WritingAlongASchema, AnEndingIsCountedInTokensAndNotInBytes) {
  const std::string text = nlohmann::json(texts_.front().substr(0, 40)).dump();
  const std::size_t tokens = tokenizer_.encode(text)->size();
  ASSERT_LT(tokens, text.size());
  TokenFilter filter{tokenizer_, json_automaton("{\"const\":" + text + "}", "").value(), {}};
  const auto report = generate_alone(decoder_, {{1}, options(filter, tokens)});
  ASSERT_TRUE(report) << report.error().detail;
  EXPECT_EQ(tokenizer_.decode(report->sequences[0].tokens).value(), text);
}

TEST_F(WritingAlongASchema, ManyPromptsAreAnsweredAsEachAlone) {
  const std::string schema =
      R"({"type":"object","properties":{"a":{"type":"array","items":{"type":"string"}},)"
      R"("b":{"type":"array","items":{"type":"string"}}}})";
  TokenFilter filter{tokenizer_, json_automaton(schema, "").value(), {}};
  std::vector<std::vector<std::uint32_t>> prompts;
  for (std::uint32_t i = 0; i < 8; ++i) prompts.emplace_back(1 + i % 3, 7 * i);
  GenerationEngine engine{decoder_, ComputePlace::local};
  for (const std::uint32_t beams : {1U, 3U}) {
    GenerationCall call =
        call_for(prompts, {.decoding = {.num_beams = beams}, .max_tokens = 40, .filter = &filter});
    call.side_by_side = 3;
    const auto reports = reports_of(engine, call).value();
    for (std::size_t i = 0; i < prompts.size(); ++i) {
      const auto& tokens = reports[i].sequences[0].tokens;
      EXPECT_EQ(tokens, generate_alone(decoder_, call.requests[i])->sequences[0].tokens) << i;
      EXPECT_TRUE(fits(schema, tokenizer_.decode(tokens).value())) << i;
    }
  }
}

}  // namespace
}  // namespace hippocrypt::model
