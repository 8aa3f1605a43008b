#include "task/notes/reading/markup/rtf_tokens.hpp"

#include <algorithm>
#include <charconv>

#include "base/text.hpp"
#include "base/utf8.hpp"

namespace hippocrypt::notes {
namespace {

std::string_view take_rtf_bytes(std::string_view& rest, std::size_t count) {
  const std::string_view taken = rest.substr(0, count);
  rest.remove_prefix(taken.size());
  return taken;
}

std::string_view take_rtf_character(std::string_view& rest, bool is_utf8) {
  const bool is_long = is_utf8 && (rest.front() & 0x80) != 0;
  return take_rtf_bytes(rest, is_long ? std::max<std::size_t>(utf8_sequence_size(rest), 1) : 1);
}

RtfToken take_rtf_word(std::string_view& rest) {
  std::size_t size = 0;
  while (size < rest.size() && (is_lower(rest[size]) || is_upper(rest[size]))) ++size;
  RtfToken word{RtfToken::Kind::word, take_rtf_bytes(rest, size)};
  std::int32_t number = 0;  // One that is too large counts as 0.
  const char* const end = std::from_chars(rest.data(), rest.data() + rest.size(), number).ptr;
  if (end != rest.data()) word.number = number;
  rest.remove_prefix(static_cast<std::size_t>(end - rest.data()));
  if (rest.starts_with(' ')) rest.remove_prefix(1);
  return word;
}

RtfToken take_rtf_hex(std::string_view& rest) {
  const std::string_view digits = rest.substr(0, 2);
  std::uint8_t byte = 0;
  const char* const end =
      std::from_chars(digits.data(), digits.data() + digits.size(), byte, 16).ptr;
  const auto size = static_cast<std::size_t>(end - digits.data());
  rest.remove_prefix(size);
  return size == 2 ? RtfToken{RtfToken::Kind::byte, digits, byte} : RtfToken{};
}

/// Takes what follows a backslash.
RtfToken take_rtf_control(std::string_view& rest, bool is_utf8) {
  if (rest.empty() || (rest.front() & 0x80) != 0) return {};
  if (is_letter(rest.front())) {
    const RtfToken word = take_rtf_word(rest);
    for (std::int32_t left = word.text == "bin" ? word.number.value_or(0) : 0;
         left > 0 && !rest.empty(); --left) {
      take_rtf_character(rest, is_utf8);
    }
    return word;
  }
  const std::string_view symbol = take_rtf_bytes(rest, 1);
  if (symbol == "'") return take_rtf_hex(rest);
  if (symbol == "\n" || symbol == "\r") return {RtfToken::Kind::word, "par"};
  if (symbol == "\\" || symbol == "{" || symbol == "}") {
    return {RtfToken::Kind::byte, symbol, symbol.front()};
  }
  return {RtfToken::Kind::word, symbol};
}

}  // namespace

RtfToken take_rtf_token(std::string_view& rest, bool is_utf8) {
  const std::string_view first = take_rtf_character(rest, is_utf8);
  if (first.size() > 1) return {RtfToken::Kind::utf8, first};
  switch (first.front()) {
    case '{':
      return {RtfToken::Kind::open};
    case '}':
      return {RtfToken::Kind::close};
    case '\r':
    case '\n':
      return {RtfToken::Kind::line_end, first};
    case '\\':
      return take_rtf_control(rest, is_utf8);
    default:
      return {RtfToken::Kind::byte, first, static_cast<std::uint8_t>(first.front())};
  }
}

std::size_t find_rtf_document(std::string_view text) {
  for (std::size_t at = text.find("{\\"); at != std::string_view::npos;
       at = text.find("{\\", at + 2)) {
    std::string_view rest = text.substr(at + 2);
    const std::string_view word = take_rtf_word(rest).text;
    if (word == "rtf" || word == "urtf") return at;
  }
  return std::string_view::npos;
}

bool has_rtf_words(std::string_view text) {
  // Escaped bytes are no evidence: "l\'abdomen" is French with an escaped quote.
  std::size_t found = 0;
  for (std::size_t at = text.find('\\'); at != std::string_view::npos; at = text.find('\\')) {
    text.remove_prefix(at + 1);
    const RtfToken word = take_rtf_word(text);
    const bool is_known = word.number
                              ? word.text == "fs" || word.text == "cf"
                              : word.text == "par" || word.text == "pard" || word.text == "plain";
    if (is_known && ++found == 2) return true;
  }
  return false;
}

}  // namespace hippocrypt::notes
