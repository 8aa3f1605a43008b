// Checks each family of keywords against examples, and against a second way to the same answer.

#include <fmt/format.h>
#include <gtest/gtest.h>

#include <chrono>
#include <nlohmann/json.hpp>
#include <random>
#include <regex>

#include "model/inference/json_schema.hpp"

namespace hippocrypt::model {
namespace {

bool is_written(ByteAutomaton& automaton, std::string_view text) {
  auto state = automaton.start();
  for (const char c : text) state = automaton.next(state, static_cast<std::uint8_t>(c));
  return state != ByteAutomaton::dead && automaton.ends(state);
}

/// The texts have ' in place of ".
void expect_written(const std::string& schema, const std::vector<std::string>& good,
                    const std::vector<std::string>& bad) {
  const auto as_json = [](std::string text) {
    std::ranges::replace(text, '\'', '"');
    return text;
  };
  auto automaton = json_automaton(as_json(schema), "schema");
  ASSERT_TRUE(automaton) << schema << '\n' << automaton.error().detail;
  for (const auto& text : good)
    EXPECT_TRUE(is_written(*automaton, as_json(text))) << schema << text;
  for (const auto& text : bad)
    EXPECT_FALSE(is_written(*automaton, as_json(text))) << schema << text;
}

TEST(SchemaKeywords, WrappersAreOpened) {
  const std::string inner = "{'$ref':'#/definitions/a~1b%20','definitions':{'a/b ':{'const':1}}}";
  for (const char* wrapper :
       {"{'name':'n','strict':true,'schema':@}",
        "{'type':'json_schema','json_schema':{'schema':@}}",
        "{'model':'m','response_format':{'json_schema':{'schema':@}}}",
        "{'name':'n','parameters':@}", "{'text':{'format':{'type':'json_schema','schema':@}}}",
        "{'name':'n','input_schema':@}",
        "{'tools':[{'type':'function','function':{'name':'n','parameters':@}}]}"}) {
    std::string schema = wrapper;
    expect_written(schema.replace(schema.find('@'), 1, inner), {"1"}, {"2"});
  }
  expect_written("{'properties':{'schema':{'const':1}}}", {"{'schema':1}"}, {"1"});
}

TEST(SchemaKeywords, AllOfMergesItsParts) {
  expect_written(
      "{'allOf':[{'properties':{'a':{'type':'integer','minimum':1}},'required':['a']},"
      "{'properties':{'a':{'maximum':2},'b':{'type':'null'}}}]}",
      {"{'a':1}", "{'a':2,'b':null}"}, {"{}", "{'a':0}", "{'a':3}"});
  expect_written(
      "{'allOf':[{'properties':{'a':{}},'additionalProperties':false},"
      "{'properties':{'b':{}}}]}",
      {"{'a':1}"}, {"{'b':1}"});
  expect_written("{'anyOf':[{'not':{}},{'type':'null'}]}", {"null"}, {"1"});
}

TEST(SchemaKeywords, OtherKeywordsRestrictAnEnum) {
  expect_written("{'type':'string','enum':['a','bb','c',1,null],'maxLength':1,'pattern':'^[ab]'}",
                 {"'a'"}, {"'bb'", "'c'", "1", "null"});
  expect_written("{'type':['string','null'],'enum':['a']}", {"'a'"}, {"null"});
  expect_written("{'type':'string','nullable':true}", {"'a'"}, {"null"});
  expect_written("{'enum':[1,2,3,4],'multipleOf':2,'not':{'const':4}}", {"2"}, {"1", "3", "4"});
}

TEST(SchemaKeywords, NoTextFitsTwoBranchesOfOneOf) {
  expect_written("{'oneOf':[{'enum':[1,2]},{'enum':[2.0,3]}]}", {"1", "3"}, {"2", "2.0"});
  expect_written("{'type':'number','oneOf':[{'exclusiveMaximum':0},{'minimum':0}]}", {"0", "-1"},
                 {});
  expect_written(
      "{'oneOf':[{'properties':{'k':{'const':1},'a':{}}},"
      "{'properties':{'k':{'const':2},'b':{}}}]}",
      {"{'k':1}", "{'k':2,'b':0}"}, {"{}", "{'a':0}"});
  expect_written("{'properties':{'a':{},'b':{}},'oneOf':[{'required':['a']},{'required':['b']}]}",
                 {"{'a':0}", "{'b':0}"}, {"{}", "{'a':0,'b':0}"});
}

TEST(SchemaKeywords, ArraysAndDictionaries) {
  expect_written("{'prefixItems':[{'const':1},{'type':'null'}],'minItems':2}", {"[1,null]"},
                 {"[1]", "[null,1]", "[1,null,1]"});
  expect_written("{'items':[{'const':1}],'additionalItems':{'const':2}}", {"[]", "[1]", "[1,2,2]"},
                 {"[2]", "[1,1]"});
  expect_written("{'items':{'enum':[1,1.0,2,3]},'uniqueItems':true,'minItems':1,'maxItems':2}",
                 {"[1]", "[3,1]"}, {"[]", "[1,1]", "[1,1.0]", "[1,2,3]"});
  expect_written("{'items':{'enum':[0,1,2,3,4,5,6,7,8,9,10]},'uniqueItems':true,'minItems':2}",
                 {"[0,10]", "[1,2,3,9]"}, {"[]", "[4]", "[1,1]", "[1,2,1]", "[1,2,]"});
  expect_written("{'additionalProperties':{'type':'integer'},'propertyNames':{'maxLength':1}}",
                 {"{}", "{'a':1,'b':2}"}, {"{'a':null}", "{'ab':1}", "{1:1}"});
  expect_written("{'type':'array','items':{'$ref':'#'}}", {"[]", "[[[[]]],[]]"}, {"[[[[[]]]]]"});
}

TEST(SchemaKeywords, NumbersHaveFewDigitsAndExactBounds) {
  expect_written("{'type':'integer'}", {"-999999999999999"}, {"1000000000000000"});
  expect_written("{'type':'number'}", {"1e99"}, {"1e999", "0.1234567890123456"});
  expect_written("{'type':'integer','maximum':9223372036854775807}", {"9223372036854775807"},
                 {"9223372036854775808"});
  expect_written("{'minimum':0,'exclusiveMinimum':true,'maximum':0.1}", {"0.000000001", "0.10"},
                 {"0", "0.0", "-0", "0.100000000000001"});
  // The bad text is above the bound, but is rounded to it.
  expect_written("{'exclusiveMinimum':1000}", {"1000.001"}, {"1000.000000000000001"});
}

TEST(SchemaKeywords, RandomRangesAgreeWithComparisons) {
  std::mt19937 random{1};
  const auto between = [&](int low, int high) {
    return std::uniform_int_distribution{low, high}(random);
  };
  for (int round = 0; round < 60; ++round) {
    const int low = between(-1500, 1200), high = low + between(400, round % 2 == 0 ? 450 : 1500);
    const bool is_integer = between(0, 2) == 0, opens_low = between(0, 1) == 0,
               opens_high = between(0, 1) == 0;
    const int step = std::array{0, 0, 25, 50, 150, 300}[static_cast<std::size_t>(between(0, 5))];
    nlohmann::json schema{{"type", is_integer ? "integer" : "number"},
                          {opens_low ? "exclusiveMinimum" : "minimum", low / 100.0},
                          {opens_high ? "exclusiveMaximum" : "maximum", high / 100.0}};
    if (step != 0) schema["multipleOf"] = step / 100.0;
    ByteAutomaton automaton = json_automaton(schema.dump(), "").value();
    for (int x = low - 150; x <= high + 150; ++x) {  // in hundredths
      const bool is_valid = (opens_low ? x > low : x >= low) &&
                            (opens_high ? x < high : x <= high) && (step == 0 || x % step == 0) &&
                            (!is_integer || x % 100 == 0);
      ASSERT_EQ(is_written(automaton, fmt::format("{}", x / 100.0)), is_valid) << schema << x;
    }
  }
}

TEST(SchemaKeywords, DatesAreThoseOfTheCalendar) {
  ByteAutomaton dates = json_automaton(R"({"format":"date"})", "").value();
  const auto check = [&](int year, unsigned month, unsigned day) {
    const std::string text = fmt::format("\"{}-{:02}-{:02}\"", year, month, day);
    EXPECT_EQ(is_written(dates, text),
              (std::chrono::year{year} / std::chrono::month{month} / std::chrono::day{day}).ok())
        << text;
  };
  for (int year = 1000; year <= 9999; ++year) check(year, 2, 29);
  for (unsigned i = 0; i < 14 * 33; ++i) check(2031, i / 33, i % 33);
  expect_written("{'format':'date-time'}",
                 {"'2032-02-29T23:59:59Z'", "'2031-01-01T00:00:00.5-05:30'"},
                 {"'2031-01-01T24:00:00Z'", "'2031-01-01T00:00:00'"});
}

TEST(SchemaKeywords, RandomPatternsAgreeWithTheStandardLibrary) {
  std::mt19937 random{2};
  const auto pick = [&](std::initializer_list<const char*> all) -> std::string {
    return all.begin()[random() % all.size()];
  };
  const auto piece = [&] {
    return pick({"a", "1", ".", "\\d", "\\W", "[^a]", "[a-c\"]", "(a|1\")", "(?:a1?)", "(a+1|)"}) +
           pick({"", "", "*", "+", "?", "{2}", "{0,2}", "{2,}", "+?"});
  };
  std::vector<std::string> texts{""};
  for (std::size_t i = 0; texts[i].size() < 4; ++i) {
    for (const char c : {'a', '1', '"'}) texts.push_back(texts[i] + c);
  }
  for (int round = 0; round < 100; ++round) {
    std::string pattern = pick({"^", "^", ""});
    for (int i = 0; i < 2; ++i) pattern += piece();
    pattern += pick({"$", "$", "", "$|^1"});
    const nlohmann::json schema{{"pattern", pattern}, {"minLength", 2}};
    ByteAutomaton automaton = json_automaton(schema.dump(), "").value();
    const std::regex reference{pattern};
    for (const std::string& text : texts) {
      ASSERT_EQ(is_written(automaton, nlohmann::json(text).dump()),
                text.size() >= 2 && std::regex_search(text, reference))
          << pattern << ' ' << text;
    }
  }
  expect_written(R"({'pattern':'^[\\u00e4-\\u0801]$'})", {"'\u00e4'", "'\u07ff'", "'\u0801'"},
                 {"'\u00e3'", "'\u0802'", "'\xE0\x83\xA4'"});
}

TEST(SchemaKeywords, DoublingReferencesEndInAnError) {
  for (const char* keyword : {"allOf", "anyOf", "prefixItems"}) {
    nlohmann::json schema{{"$ref", "#/$defs/30"}, {"$defs", {{"0", {{"type", "string"}}}}}};
    for (int i = 1; i <= 30; ++i) {
      const nlohmann::json below{{"$ref", fmt::format("#/$defs/{}", i - 1)}};
      schema["$defs"][std::to_string(i)][keyword] = nlohmann::json::array({below, below});
    }
    EXPECT_EQ(json_automaton(schema.dump(), "").error().code, Errc::limit_exceeded) << keyword;
  }
}

TEST(SchemaKeywords, AnAutomatonStopsGrowingAtItsLimit) {
  ByteAutomaton automaton = json_automaton(R"({"pattern":"a[ab]{30}$"})", "").value();
  std::mt19937 random{3};
  auto state = automaton.next(automaton.start(), '"');
  for (std::size_t i = 0; i < 2 * ByteAutomaton::max_states && !automaton.is_full(); ++i) {
    state = automaton.next(state, random() % 2 == 0 ? 'a' : 'b');
  }
  EXPECT_TRUE(automaton.is_full());
}

}  // namespace
}  // namespace hippocrypt::model
