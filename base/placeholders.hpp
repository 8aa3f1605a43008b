#pragma once
// Finds the names in braces within a template, as in "{indication} {findings}".

#include <algorithm>
#include <string>
#include <string_view>
#include <vector>
#include "base/replace_all.hpp"
#include "base/text.hpp"

namespace hippocrypt {

struct Placeholder {
  std::string name;
  std::size_t begin = 0, end = 0;  ///< include the braces
};

/// A name has letters, digits, spaces, '_', '-' and '.', and begins with a letter or '_'. Other
/// braces, such as those of JSON or doubled ones, are ordinary text.
inline std::vector<Placeholder> find_placeholders(std::string_view form) {
  const auto may_begin = [](char c) {
    return (is_alnum(c) && !is_digit(c)) || c == '_' || static_cast<unsigned char>(c) >= 0x80;
  };
  const auto may_follow = [&](char c) {
    return may_begin(c) || is_digit(c) || c == ' ' || c == '-' || c == '.';
  };
  std::vector<Placeholder> found;
  for (auto open = form.find('{'); open != form.npos; open = form.find('{', open + 1)) {
    const std::size_t close = form.find('}', open);
    if (close == form.npos) break;
    const std::string_view name = form.substr(open + 1, close - open - 1);
    if (name.empty() || (open > 0 && form[open - 1] == '{')) continue;
    if (may_begin(name.front()) && std::ranges::all_of(name, may_follow))
      found.push_back({std::string{name}, open, close + 1});
  }
  return found;
}

/// Returns each name once, except "text", which stands for a note's text in whichever column.
inline std::vector<std::string> columns_in_template(std::string_view form) {
  std::vector<std::string> names;
  for (const Placeholder& one : find_placeholders(form)) {
    if (one.name != "text" && std::ranges::count(names, one.name) == 0) names.push_back(one.name);
  }
  return names;
}

/// Returns the names in a template, or else the text itself as the name of one column.
inline std::vector<std::string> columns_named_by(const std::string& text) {
  std::vector<std::string> names;
  for (const Placeholder& one : find_placeholders(text)) names.push_back(one.name);
  return names.empty() ? std::vector{text} : names;
}

/// Returns a template as it was typed on one line, with a line break for each "\n".
inline std::string typed_template(std::string_view form) { return replace_all(form, "\\n", "\n"); }

}  // namespace hippocrypt
