#include "task/notes/reading/option_help.hpp"

#include <fmt/format.h>

#include <algorithm>

namespace hippocrypt::notes {

std::string how_to_set(std::string_view key, std::string_view value) {
  const bool is_plural = key == "kinds" || key == "attributes" || key == "label_names";
  const bool is_list = is_plural || key == "not_recorded";
  std::string flag{is_plural ? key.substr(0, key.size() - 1) : key};
  std::ranges::replace(flag, '_', '-');
  const bool is_plain = value.find_first_of(" *^$()[]|\\?&;<>#") == std::string_view::npos;
  const char* quote = is_plain ? "" : "'";
  // TOML's literal strings keep the backslashes of a regular expression.
  const char mark = value.find('\\') == std::string_view::npos ? '"' : '\'';
  const std::string toml = fmt::format("{0}{1}{0}", mark, value);
  return fmt::format("--{0} {1}{2}{1}, or in a configuration notes = {{path = \"...\", {3} = {4}}}",
                     flag, quote, value, key, is_list ? "[" + toml + "]" : toml);
}

}  // namespace hippocrypt::notes
