#include "model/tokenizer/regex_dialect.hpp"

#include <algorithm>

#include "base/text.hpp"

namespace hippocrypt::model {
namespace {

// White space is written out as Unicode's White_Space: PCRE2's own \s has U+180E as well, which the
// tokenizers that publish vocabularies do not.
constexpr std::string_view unicode_spaces =
    R"(\t-\r\x20\x{85}\x{A0}\x{1680}\x{2000}-\x{200A}\x{2028}\x{2029}\x{202F}\x{205F}\x{3000})";
// Those tokenizers also know the letters and numbers of Unicode 16, while PCRE2 10.42 has
// Unicode 14.
constexpr std::string_view unicode_letters =
    R"(\p{L}\x{1C89}-\x{1C8A}\x{A7CB}-\x{A7CD}\x{A7DA}-\x{A7DC}\x{105C0}-\x{105F3})"
    R"(\x{10D4A}-\x{10D65}\x{10D6F}-\x{10D85}\x{10EC2}-\x{10EC4}\x{1123F}-\x{11240})"
    R"(\x{11380}-\x{11389}\x{1138B}\x{1138E}\x{11390}-\x{113B5}\x{113B7}\x{113D1}\x{113D3})"
    R"(\x{11BC0}-\x{11BE0}\x{11F02}\x{11F04}-\x{11F10}\x{11F12}-\x{11F33}\x{1342F})"
    R"(\x{13441}-\x{13446}\x{13460}-\x{143FA}\x{16100}-\x{1611D}\x{16D40}-\x{16D6C}\x{18CFF})"
    R"(\x{1B132}\x{1B155}\x{1DF25}-\x{1DF2A}\x{1E030}-\x{1E06D}\x{1E4D0}-\x{1E4EB})"
    R"(\x{1E5D0}-\x{1E5ED}\x{1E5F0}\x{2B739}\x{2EBF0}-\x{2EE5D}\x{31350}-\x{323AF})";
constexpr std::string_view unicode_numbers =
    R"(\p{N}\x{10D40}-\x{10D49}\x{116D0}-\x{116E3}\x{11BF0}-\x{11BF9}\x{11F50}-\x{11F59})"
    R"(\x{16130}-\x{16139}\x{16D70}-\x{16D79}\x{1CCF0}-\x{1CCF9}\x{1D2C0}-\x{1D2D3})"
    R"(\x{1E4F0}-\x{1E4F9}\x{1E5F1}-\x{1E5FA})";

/// Returns the next character, or the next escape with its braces.
std::string_view next_regex_item(std::string_view rest) {
  if (rest.front() != '\\') return rest.substr(0, 1);
  const bool has_braces =
      rest.starts_with("\\p{") || rest.starts_with("\\P{") || rest.starts_with("\\x{");
  return rest.substr(0, has_braces ? std::min(rest.find('}'), rest.size()) + 1 : 2);
}

/// Returns whether `rest` begins with something that has another meaning in PCRE2.
bool differs_in_pcre2(std::string_view rest, bool is_in_class) {
  constexpr std::string_view common_escapes = "sSwdDpPxrntf";
  if (rest.size() > 1 && rest.front() == '\\')
    return is_alnum(rest[1]) && common_escapes.find(rest[1]) == common_escapes.npos;
  const auto begins_with_any = [rest](std::initializer_list<std::string_view> beginnings) {
    return std::ranges::any_of(beginnings, [rest](auto one) { return rest.starts_with(one); });
  };
  if (is_in_class) return begins_with_any({"[", "&&"});
  if (rest.starts_with("(?"))
    return !begins_with_any({"(?:", "(?i:", "(?=", "(?!", "(?<=", "(?<!", "(?>"});
  return begins_with_any({"(*", "}+", "}?", "{,", "[]", "[^]"});
}

std::string written_for_pcre2(std::string_view item, bool is_in_class) {
  std::string members;
  if (item == "\\s" || (item == "\\S" && !is_in_class)) members = unicode_spaces;
  if (item == "\\p{L}") members = unicode_letters;
  if (item == "\\p{N}") members = unicode_numbers;
  if (item == "\\w") members = R"(\p{Alphabetic}\p{M}\p{Nd}\p{Pc})";
  if (members.empty()) return std::string{item};
  if (is_in_class) return members;
  // Outside a class, Oniguruma also takes the superscripts and fractions of Latin-1 for \w.
  if (item == "\\w") members += R"(\xB2\xB3\xB9\xBC-\xBE)";
  return (item == "\\S" ? "[^" : "[") + members + ']';
}

}  // namespace

Result<std::string> pcre2_expression(std::string_view published) {
  std::string expression;
  bool is_in_class = false;
  while (!published.empty()) {
    if (differs_in_pcre2(published, is_in_class))
      return Error{Errc::unsupported, std::string{published.substr(0, 2)}};
    const std::string_view item = next_regex_item(published);
    expression += written_for_pcre2(item, is_in_class);
    if (item == "[" || item == "]") is_in_class = item == "[";
    published.remove_prefix(item.size());
  }
  return expression;
}

}  // namespace hippocrypt::model
