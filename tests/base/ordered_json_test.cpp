#include "base/ordered_json.hpp"

#include <gtest/gtest.h>

#include <ctime>
#include <string>

namespace hippocrypt {
namespace {

TEST(OrderedJson, GivesWhatTheLibrarysParserGives) {
  for (const char* text : {R"({"b":1,"a":[-2,3.5,{"z":null,"y":[]},{}],"b":"again","":true})",
                           R"([{"a":{"a":1},"a":[2],"c":18446744073709551615}])", R"("\u00e4")"}) {
    EXPECT_EQ(parse_ordered_json(text).dump(), nlohmann::ordered_json::parse(text).dump());
  }
}

TEST(OrderedJson, DiscardsWhatIsBrokenOrTooDeep) {
  for (const char* text : {"", "{", R"({"a":1} 2)", "[1e999]", "[[[1]]]"})
    EXPECT_TRUE(parse_ordered_json(text, 2).is_discarded()) << text;
  EXPECT_TRUE(parse_ordered_json("[[1]]", 2).is_array());
}

TEST(OrderedJson, ManyKeysCostAboutAsMuchAsInASortedObject) {
  std::string text = "{\"first\":0";
  for (int i = 0; i < 40'000; ++i) text += ",\"k" + std::to_string(i) + "\":1";
  text += '}';
  const std::clock_t began = std::clock();
  EXPECT_EQ(nlohmann::json::parse(text).size(), 40'001U);
  const std::clock_t between = std::clock();
  EXPECT_EQ(parse_ordered_json(text).size(), 40'001U);
  // These are processor times. Comparing each key with all others takes a hundred times as long.
  EXPECT_LT(std::clock() - between, 20 * (between - began) + CLOCKS_PER_SEC / 10);
}

}  // namespace
}  // namespace hippocrypt
