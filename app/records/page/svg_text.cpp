#include "app/records/page/svg_text.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <cmath>

#include "base/characters.hpp"
#include "base/utf8.hpp"

namespace hippocrypt::app {
namespace {

constexpr const char* replacement = "\xEF\xBF\xBD";

/// Length of the character at the start of `text`, or 0 where there is none that XML allows.
std::size_t character_length(std::string_view text) {
  const std::size_t length = utf8_sequence_size(text);
  if (length == 1) return text[0] >= 0x20 && text[0] != 0x7F ? 1 : 0;
  const std::string_view character = text.substr(0, length);
  return character == "\xEF\xBF\xBE" || character == "\xEF\xBF\xBF" ? 0 : length;
}

}  // namespace

std::string markup_text(std::string_view text) {
  std::string out;
  out.reserve(text.size());
  for (std::size_t at = 0; at < text.size();) {
    const std::size_t length = character_length(text.substr(at));
    const char c = text[at];
    if (c == '\n' || c == '\t') {
      out += ' ';
    } else if (length == 0) {
      out += replacement;
    } else if (c == '&') {
      out += "&amp;";
    } else if (c == '<') {
      out += "&lt;";
    } else if (c == '>') {
      out += "&gt;";
    } else if (c == '"') {
      out += "&quot;";
    } else if (c == '\'') {
      out += "&#39;";
    } else {
      out += text.substr(at, length);
    }
    at += length == 0 ? 1 : length;
  }
  return out;
}

std::string shortened(std::string_view name) {
  constexpr std::size_t most = 22;
  const CharacterIndex characters{name};
  if (characters.size() <= most) return std::string{name};
  return std::string{name.substr(0, characters.byte_of(most - 1))} + "…";
}

std::string coordinate(double value) {
  std::string text = fmt::format("{:.1f}", value);
  if (text.ends_with(".0")) text.resize(text.size() - 2);
  return text == "-0" ? "0" : text;
}

}  // namespace hippocrypt::app
