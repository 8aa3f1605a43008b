#include <gtest/gtest.h>

#include "model/tokenizer/chat.hpp"
#include "model/tokenizer/jinja/render.hpp"
#include "tests/model/files/file_fixture.hpp"

namespace hippocrypt::model::jinja_test {

Result<std::string> rendered(const std::string& source) {
  HIPPOCRYPT_TRY(const auto parsed, jinja::parse(source));
  return jinja::render(parsed, {{"all", {1, 2, 3}}});
}

std::string times(int count, const std::string& text) {
  std::string all;
  for (int i = 0; i < count; ++i) all += text;
  return all;
}

TEST(Jinja, RendersWhatChatTemplatesUse) {
  const std::vector<std::pair<const char*, const char*>> cases{
      {"a\n  {% if 1 %}\n b {{- 'c' }}\n{# d #}\n{% endif -%}  e\n", "a\n bc\ne"},
      {"{{ ' a' + ' b ' | trim }}{{ 1 + 2 * 3 }}{{ -7 // 2 }}{{ -7 % 2 }}", " ab7-41"},
      {"{{ all[::-1] | join }}{{ all[-1] }}{{ all[9] }}{{ 'µg'[1:] }}", "3213g"},
      {"{{ x is not defined and not 4 in all }}{{ '' or 'b' }}{{ 1 if x }}", "Trueb"},
      {"{% set x = 0 %}{% for i in all %}{{ x }}{% set x = i %}{% endfor %}{{ x }}", "0000"},
      {"{% set n = namespace(x=0) %}{% for i in all %}{% set n.x = i %}{% endfor %}{{ n.x }}", "3"},
      {"{% for i in all if i > 1 %}{{ loop.length }}{% break %}a{% endfor %}", "2"},
      {"{% macro f(a, b=2) %}{{ a ~ b }}{% endmacro %}{{ f(1) }}{{ f(b=3, a=4) }}", "1243"},
      {"{% for k, v in {'a': {'b': 1}}.items() %}{{ k }}{{ v.b }}{% endfor %}", "a1"},
      {"{{ [{'r': 1}, {'r': 2}] | selectattr('r', 'equalto', 2) | list | length }}", "1"},
      {"{% set x %}a-b-c{% endset %}{{ x.split('-', 1)[1].replace('-', '+') }}", "b+c"},
      {"{% if 0 %}{{ x | tojson(indent=4) }}{% elif 1 %}a{% else %}b{% endif %}", "a"}};
  for (const auto& [source, wanted] : cases) {
    const auto text = rendered(source);
    EXPECT_EQ(text ? *text : text.error().detail, wanted) << source;
  }
  expect_error(rendered("{{ raise_exception('no') }}"), Errc::mismatch, "raises \"no\"");
}

TEST(Jinja, ChangesTheCaseOfRoles) {
  EXPECT_EQ(*rendered("{{ 'the USER'.title() }}, {{ 'the USER' | capitalize | safe }}, {{ 'ab' | "
                      "count | int }}"),
            "The User, The user, 2");
}

TEST(Jinja, LimitsDepthTimeAndMemory) {
  const std::vector<std::pair<std::string, const char*>> cases{
      {"{{" + times(20000, "(") + "}}", "too deeply"},
      {"{{" + times(20000, "not ") + "1}}", "too deeply"},
      {"{{" + times(20000, "1+") + "1}}", "too deeply"},
      {times(9000, "{% if 1 %}"), "too deeply"},
      {times(200, "{% set x = [x] %}"), "too deeply"},
      {"{% macro f() %}{{ f() }}{% endmacro %}{{ f() }}", "too deeply"},
      {times(60, "{% set x = x ~ x ~ 1 %}"), "too much"},
      {"{{ range(2000000000) }}", "too large"},
      {"{{ 2000000000 * 2000000000 * 4 }}", "too large"},
      {times(9, "{% for i in range(99) %}") + times(9, "{% endfor %}"), "too much"},
      {"{{ 1 // 0 }}", "divides by 0"},
      {times(200000, "a"), "too long"}};
  for (const auto& [source, cause] : cases)
    expect_error(rendered(source), Errc::unsupported, cause);
}

TEST(Jinja, ATemplateThatIsCutOffIsNeverAccepted) {
  const std::string whole = jinja_template(ChatFormat::qwen3);
  for (std::size_t size = 0; size < whole.size(); ++size) {
    const auto style = detect_chat_style(whole.substr(0, size));
    EXPECT_TRUE(!style || !style->refusal.empty()) << size;
  }
}

}  // namespace hippocrypt::model::jinja_test
