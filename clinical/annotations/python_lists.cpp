// Reads the lists that Python has printed.

#include <algorithm>
#include <vector>

#include "base/characters.hpp"
#include "base/parse.hpp"
#include "base/text.hpp"
#include "base/trim.hpp"
#include "task/notes/reading/clinical_readers.hpp"
#include "task/notes/words.hpp"

namespace hippocrypt::notes {
namespace {

/// Takes the string at the start of `rest`, with Python's escapes, and appends it as JSON.
void append_python_string(std::string_view& rest, std::string& json) {
  json += '"';
  std::size_t i = 1;
  for (; i < rest.size() && rest[i] != rest[0]; ++i) {
    const bool is_escaped = rest[i] == '\\' && i + 1 < rest.size();
    const char c = rest[is_escaped ? ++i : i];
    // JSON has no escape with eight digits.
    constexpr std::size_t digits = 8;
    const auto code = is_escaped && c == 'U'
                          ? parse_number<std::uint32_t>(rest.substr(i + 1, digits), 16)
                          : std::nullopt;
    if (code) {
      json += utf8_of(*code);
      i += digits;
      continue;
    }
    if (c == '"' || (is_escaped && c != '\'')) json += '\\';
    json += is_escaped && c == 'x' ? "u00" : std::string{c};
  }
  json += '"';
  rest.remove_prefix(std::min(i + 1, rest.size()));
}

}  // namespace

std::string json_of_python(std::string_view rest) {
  std::string json;
  std::vector<bool> calls;  // whether each open parenthesis is that of array(...) or np.int64(...)
  while (!(rest = without_outer_spaces(rest, " \t\r\n,")).empty()) {
    const char c = rest[0];
    const std::string_view word =
        rest.substr(0, std::max<std::size_t>(rest.find_first_of(" \t\r\n,:()[]{}'\""), 1));
    const bool is_call = is_letter(c) && rest.substr(word.size()).starts_with('(');
    const bool ends_call = c == ')' && !calls.empty() && calls.back();
    if (is_call || c == '(') calls.push_back(is_call);
    if (c == ')' && !calls.empty()) calls.pop_back();
    if (is_call || ends_call || word.starts_with("dtype=")) {
      rest.remove_prefix(word.size() + (is_call ? 1 : 0));
      continue;
    }
    if (!json.empty() && !has_word("[ { :", {&json.back(), 1}) && !has_word("] } ) :", word))
      json += ',';
    if (c == '\'' || c == '"') {
      append_python_string(rest, json);
      continue;
    }
    json += c == '('                          ? "["
            : c == ')'                        ? "]"
            : word == "None" || word == "nan" ? "null"
                                              : lower(word);
    if (word.ends_with('.')) json += '0';
    rest.remove_prefix(word.size());
  }
  return json;
}

}  // namespace hippocrypt::notes
