#include "task/notes/reading/markup/plain_text.hpp"

#include <algorithm>
#include <utility>

#include "base/text.hpp"
#include "base/utf8.hpp"
#include "task/notes/words.hpp"

namespace hippocrypt::notes {
namespace {

/// Returns what stands for a character in plain text.
std::string_view plain_character(std::string_view character) {
  if (character.size() == 1) {
    const char c = character.front();
    if (c == '\r' || c == '\v' || c == '\f') return "\n";
    return (c >= ' ' && c != '\x7F') || c == '\n' || c == '\t' ? character : "";
  }
  static constexpr std::string_view spaces[] = {"\u00A0", "\u2002", "\u2003", "\u2005",
                                                "\u2007", "\u2009", "\u202F"};
  static constexpr std::string_view invisible[] = {"\u00AD", "\u200B", "\u200E",
                                                   "\u200F", "\u2060", "\uFEFF"};
  if (is_among(spaces, character)) return " ";
  if (is_among(invisible, character)) return "";
  if (character == "\u2011") return "-";
  return character == "\u2028" || character == "\u2029" ? "\n" : character;
}

}  // namespace

void PlainText::add(std::string_view text) {
  while (!text.empty()) {
    const std::size_t size = (text.front() & 0x80) == 0 ? 1 : utf8_sequence_size(text);
    const std::string_view character = size == 0 ? "\uFFFD" : text.substr(0, size);
    text.remove_prefix(std::max<std::size_t>(size, 1));
    if (std::exchange(is_after_return_, character == "\r") && character == "\n") continue;
    const std::string_view plain = plain_character(character);
    if (plain == "\n") {
      break_line();
    } else if (!plain.empty()) {
      add_character(plain);
    }
  }
}

void PlainText::add_character(std::string_view character) {
  const char first = character.front();
  if (text_.empty() && is_space(first)) return;
  write_separators();
  const bool is_number = is_digit(first) || first == '-' || first == '+' || character == "\u2212" ||
                         character == "\u2013";
  if (is_raised_ && !was_raised_ && is_number && !text_.empty() && is_digit(text_.back())) {
    text_.push_back('^');
  }
  was_raised_ = is_raised_;
  text_ += character;
}

void PlainText::write_separators() {
  if (wants_line_ && lines_ == 0 && cells_ == 0) lines_ = 1;
  if (lines_ > 0 || cells_ > 0) {
    while (text_.ends_with(' ')) text_.pop_back();
    if (!text_.empty()) text_.append(lines_, '\n');
    text_.append(cells_, '\t');
  } else if (wants_space_ && !text_.empty() && !is_space(text_.back())) {
    text_.push_back(' ');
  }
  if (!marker_.empty()) text_ += std::exchange(marker_, {});
  lines_ = cells_ = 0;
  wants_line_ = wants_space_ = false;
}

void PlainText::break_line() {
  if (cells_ > 0) return;  // at the beginning of a cell
  lines_ += lines_ == 0 && wants_line_ ? 2 : 1;
  wants_line_ = false;
}

void PlainText::next_cell() {
  ++cells_;
  wants_line_ = false;
}

void PlainText::end_row() {
  cells_ = 0;
  lines_ = std::max<std::size_t>(lines_, 1);
}

std::string PlainText::finish() && {
  while (!text_.empty() && is_space(text_.back())) text_.pop_back();
  return std::move(text_);
}

}  // namespace hippocrypt::notes
