#include "app/settings/toml_parser.hpp"

#include <gmock/gmock.h>

#include "app/drafting/draft_options.hpp"
#include "app/settings/document.hpp"
#include "app/settings/shared_settings.hpp"

namespace hippocrypt::app {
namespace {

std::string toml_repeated(const std::string& piece, std::size_t count = 50'000) {
  std::string text;
  while (count-- > 0) text += piece;
  return text;
}

TEST(TomlLimits, EveryKindOfDeepNestingIsRefusedWithItsLine) {
  const std::string key = toml_repeated("a.") + "a";
  for (const std::string& text :
       {key + " = 1", "[" + key + "]", "[[" + key + "]]", "x = {" + key + " = 1}",
        toml_repeated("',' . \"#\".") + "a = 1", "x = " + toml_repeated("["),
        "x = " + toml_repeated("{a = "), "x = " + toml_repeated("[1, {b = 1, a.a.a.a = ", 20)}) {
    const auto document = Document::parse("# it's deep\n" + text, "deep.toml", {});
    ASSERT_FALSE(document) << text.substr(0, 40);
    EXPECT_EQ(document.error().code, Errc::invalid_config);
    EXPECT_THAT(document.error().detail,
                ::testing::StartsWith("deep.toml:2: not valid TOML: nested deeper"));
    EXPECT_EQ(parse_shared_settings(text).error().code, Errc::limit_exceeded);
  }
}

TEST(TomlLimits, NoStringHidesTheKeyAfterIt) {
  for (const std::string value : {R"("")", "''", R"('\')", R"("\\")", R"("\"")", R"("'")", "'#'",
                                  R"("""a"""")", "'''a'''''", "''''''", R"("""\"""a""")"}) {
    const std::string start = "x = {s = " + value + ", ";
    EXPECT_TRUE(parse_toml(start + "a = 1}")) << value;
    EXPECT_FALSE(parse_toml(start + toml_repeated("a.", 100) + "a = 1}")) << value;
  }
}

TEST(TomlLimits, OnlyStructureCounts) {
  const std::string signs = toml_repeated(".[{", 100);
  for (const std::string& text :
       {"# " + signs, "x = '" + signs + "'", "x = \"\"\"\"\n" + signs + "\"\"\"",
        "x = [" + toml_repeated("[0.5], ", 100) + "]", toml_repeated("[[a.b]]\nc = 0.5\n", 100),
        toml_repeated("a.", max_toml_depth) + "a = 1", std::string(max_config_bytes, '#')}) {
    EXPECT_TRUE(parse_toml(text)) << text.substr(0, 40);
  }
  EXPECT_FALSE(parse_toml(toml_repeated("a.", max_toml_depth + 1) + "a = 1"));
  EXPECT_FALSE(parse_toml(std::string(max_config_bytes + 1, '#')));
}

TEST(TomlLimits, OverridesHaveThemToo) {
  Document document = Document::parse("", "empty.toml", {}).value();
  const std::string setting = toml_repeated("a.") + "a=1", table = '{' + setting + '}';
  EXPECT_THAT(document.apply(setting).error().detail, ::testing::HasSubstr("too many parts"));
  ASSERT_TRUE(document.apply("run.name=" + table));
  EXPECT_TRUE(document.find("run.name")->is_string());
  DraftOptions answers;
  answers.settings = {"run.name=" + table};
  EXPECT_EQ(answers.setting("run.name"), table);
}

TEST(DraftNumber, HasAValueAndKeepsItsSpelling) {
  EXPECT_EQ(DraftNumber{"1_000"}.value(), 1000);
  EXPECT_EQ(DraftNumber{"8.0"}.toml(), "8.0");
  EXPECT_EQ(DraftNumber{"Infinity"}.value(), HUGE_VAL);
  EXPECT_EQ(DraftNumber{"eight"}.value(), std::nullopt);
  EXPECT_EQ(DraftNumber{"eight"}.toml(), "\"eight\"");
  EXPECT_TRUE(DraftNumber{""}.is_open());
}

}  // namespace
}  // namespace hippocrypt::app
