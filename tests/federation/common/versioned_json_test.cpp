#include "federation/common/versioned_json.hpp"

#include <gtest/gtest.h>

#include "tests/support/paths.hpp"

namespace hippocrypt::federation {
namespace {

constexpr JsonFormat counter_format{2, 60, 3, " is damaged"};

int counter_in(const nlohmann::json& json) {
  require_json(json.at("n") != 0);
  return json.at("n");
}

Result<int> decode_counter(const std::string& text, const JsonFormat& format = counter_format) {
  return decode_json(text, "the counter", format, counter_in);
}

TEST(VersionedJson, SizeAndDepthAreLimited) {
  std::string text = R"({"version": 2, "n": 7, "x": [["[["]]})";
  text.resize(counter_format.max_bytes, ' ');
  EXPECT_EQ(decode_counter(text).value(), 7);
  EXPECT_FALSE(decode_counter(text + ' '));
  EXPECT_FALSE(decode_counter(R"({"version": 2, "n": 7, "x": [[[]]]})"));
}

TEST(VersionedJson, EveryDamageGetsTheSentenceOfTheFormat) {
  for (const char* text :
       {"", "[]", "{", R"({"n": 7})", R"({"version": 2.5, "n": 7})", R"({"version": 2})",
        R"({"version": 2, "n": "7"})", R"({"version": 2, "n": 0})"}) {
    EXPECT_TRUE(
        to_string(decode_counter(text).error()).starts_with("malformed: the counter is damaged"))
        << text;
  }
}

TEST(VersionedJson, TheVersionIsCheckedBeforeTheFields) {
  JsonFormat early = counter_format;
  early.may_lack_version = true;
  EXPECT_EQ(decode_counter(R"({"n": 7})", early).value(), 7);
  for (const JsonFormat& format : {counter_format, early}) {
    EXPECT_EQ(decode_counter(R"({"version": 3})", format).error().code, Errc::unsupported);
  }
}

TEST(VersionedJson, AFileBelowAFileIsAbsent) {
  const auto file = in_source("LICENSE/counter.json");
  EXPECT_EQ(load_json(file, counter_format, counter_in).value(), std::nullopt);
}

}  // namespace
}  // namespace hippocrypt::federation
