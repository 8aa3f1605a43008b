#include "clinical/formats/json_cursor.hpp"

#include <fmt/format.h>

#include <charconv>

#include "base/characters.hpp"
#include "base/text.hpp"

namespace hippocrypt::notes {

void JsonCursor::fail(Error error) {
  if (!error_) error_ = std::move(error);
  piece_.clear();
  at_ = 0;
  has_ended_ = true;
}

void JsonCursor::fail_syntax() {
  fail({Errc::malformed, has_ended_ ? "the JSON does not end; is the file complete?"
                                    : "the JSON is not valid; export the file again"});
}

bool JsonCursor::fill() {
  while (at_ == piece_.size()) {
    if (has_ended_) return false;
    piece_.clear();
    at_ = 0;
    const Result<bool> is_more = read_piece_(piece_);
    if (!is_more) fail(is_more.error());
    has_ended_ = !is_more || !is_more.value();
  }
  return true;
}

char JsonCursor::next() { return fill() ? piece_[at_++] : '\0'; }

char JsonCursor::peek() {
  while (at_ < piece_.size() || fill()) {
    const char c = piece_[at_];
    if (!is_space(c)) return c;
    if (c == '\n') ++line_;
    ++at_;
  }
  return '\0';
}

bool JsonCursor::enter(char close) {
  is_value_taken_ = true;
  ++at_;
  if (peek() == close) {
    ++at_;
    return false;
  }
  if (++depth_ > max_depth) {
    fail({Errc::limit_exceeded,
          fmt::format("the JSON is nested more than {} levels deep", max_depth)});
  }
  return !error_;
}

bool JsonCursor::advance(char close) {
  const char c = peek();
  if (c != ',' && c != close) {
    fail_syntax();
    return false;
  }
  ++at_;
  if (c == close) --depth_;
  return c == ',';
}

bool JsonCursor::read_key(std::string& key) {
  if (peek() != '"') fail_syntax();
  if (!error_) read_string(key, max_name_size);
  if (peek() != ':') fail_syntax();
  if (!error_) ++at_;
  return !error_;
}

void JsonCursor::read_escape(std::string& text, unsigned& high_surrogate) {
  constexpr std::string_view letters = "\"\\/bfnrt", meanings = "\"\\/\b\f\n\r\t";
  constexpr std::string_view lost = "\xEF\xBF\xBD";
  const unsigned high = std::exchange(high_surrogate, 0);
  const char letter = next();
  if (letters.find(letter) != letters.npos) return text.push_back(meanings[letters.find(letter)]);
  const char digits[] = {next(), next(), next(), next()};
  unsigned code = 0;
  if (letter != 'u' || std::from_chars(digits, digits + 4, code, 16).ptr != digits + 4) {
    return fail_syntax();
  }
  if ((code & 0xFC00) == 0xDC00 && high != 0 && text.ends_with(lost)) {
    text.resize(text.size() - lost.size());
    code = 0x10000 + ((high - 0xD800) << 10) + (code - 0xDC00);
  }
  if (code >= 0xD800 && code < 0xDC00) high_surrogate = code;
  text += utf8_of(code);  // A first half is `lost` until the second follows.
}

bool JsonCursor::read_string(std::string& text, std::size_t most) {
  text.clear();
  ++at_;
  bool is_whole = true;
  unsigned high_surrogate = 0;
  while (fill()) {
    const char* const begin = piece_.data() + at_;
    const char* end = begin;
    // The zero byte after the piece ends this loop too.
    while (*end != '"' && *end != '\\' && static_cast<unsigned char>(*end) > '\n') ++end;
    const auto size = static_cast<std::size_t>(end - begin);
    is_whole = is_whole && text.size() + size <= most;
    if (is_whole) text.append(begin, size);
    at_ += size;
    if (at_ == piece_.size()) continue;
    const char c = piece_[at_++];
    if (c == '"') return is_whole;
    if (c != '\\' && c != '\t') break;
    const std::size_t before = text.size();
    if (c == '\\') read_escape(text, high_surrogate);
    if (c == '\t') text.push_back(c);
    if (!is_whole) text.resize(before);
  }
  fail_syntax();
  return false;
}

void JsonCursor::read_literal(std::string& text) {
  text.clear();
  while (text.size() < max_name_size && fill()) {
    const char c = piece_[at_];
    if (!is_alnum(c) && c != '+' && c != '-' && c != '.') break;
    text.push_back(c);
    ++at_;
  }
  if (text == "null" || text == "true" || text == "false" || text == "NaN") return text.clear();
  if (text.empty() || text.find_first_not_of("0123456789+-.eE") != text.npos) fail_syntax();
}

bool JsonCursor::read(std::string& text, std::size_t most) {
  is_value_taken_ = true;
  const char c = peek();
  if (c == '"') return read_string(text, most);
  if (c == '{' || c == '[') {
    skip();
    text.clear();
  } else {
    read_literal(text);
  }
  return true;
}

void JsonCursor::skip() {
  const char c = peek();
  if (c == '{') return members([](std::string_view) {});
  if (c == '[') return elements([this] { skip(); });
  read(skipped_, 0);
}

}  // namespace hippocrypt::notes
