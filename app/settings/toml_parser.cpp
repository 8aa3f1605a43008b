#include "app/settings/toml_parser.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <vector>

#include "app/settings/config_text.hpp"

namespace hippocrypt::app {
namespace {

/// Returns the position of the last character of the string that opens at `at`.
std::size_t end_of_toml_string(std::string_view text, std::size_t at) {
  const char quote = text[at];
  const std::string mark(text.substr(at, 3) == std::string(3, quote) ? 3 : 1, quote);
  for (at += mark.size(); at < text.size() && !text.substr(at).starts_with(mark); ++at) {
    if (quote == '"' && text[at] == '\\') ++at;
  }
  // A multi-line string may end in quotation marks of its own.
  return std::min(text.find_first_not_of(quote, at), text.size()) - 1;
}

/// Returns the first line on which a header or a value nests too deeply, or 0.
std::ptrdiff_t line_of_deep_toml(std::string_view text) {
  std::vector<std::size_t> open{0};  // the depth inside each open bracket
  std::size_t depth = 0;
  for (std::size_t at = 0; at < text.size(); ++at) {
    const char c = text[at];
    if (c == '"' || c == '\'') at = end_of_toml_string(text, at);
    if (c == '#') at = std::min(text.find('\n', at), text.size()) - 1;
    if (c == '.') ++depth;
    if (c == '[' || c == '{') open.push_back(++depth);
    if ((c == ']' || c == '}') && open.size() > 1) open.pop_back();
    if (c == ',' || c == '\n') depth = open.back();
    if (depth > max_toml_depth) return 1 + std::ranges::count(text.substr(0, at), '\n');
  }
  return 0;
}

}  // namespace

Result<toml::table> parse_toml(std::string_view text, const std::string& name) {
  if (text.size() > max_config_bytes) {
    return Error{Errc::limit_exceeded,
                 fmt::format("{} has more than {} bytes; shorten it", name, max_config_bytes)};
  }
  if (const auto line = line_of_deep_toml(text); line > 0) {
    return Error{
        Errc::limit_exceeded,
        fmt::format(
            "{}:{}: not valid TOML: nested deeper than {} levels; check the dots and brackets",
            name, line, max_toml_depth)};
  }
  try {
    return toml::parse(text, name);
  } catch (const toml::parse_error& error) {
    const auto line = error.source().begin.line;
    return Error{Errc::malformed, fmt::format("{}:{}: not valid TOML: {}", name, line,
                                              explain_toml_error(text, line, error.description()))};
  }
}

}  // namespace hippocrypt::app
