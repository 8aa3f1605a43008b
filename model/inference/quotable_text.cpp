#include "model/inference/quotable_text.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <cstdint>

#include "base/utf8.hpp"
#include "base/word_boundary.hpp"
#include "model/tokenizer/normalize.hpp"
#include "model/tokenizer/white_space.hpp"

namespace hippocrypt::model {

std::string with_single_spaces(std::string_view text) {
  std::string out;
  while (!text.empty()) {
    const std::size_t spaces = white_space_prefix(text);
    if (spaces == 0) out += text.front();
    if (spaces > 0 && spaces < text.size() && !out.empty()) out += ' ';
    text.remove_prefix(std::max<std::size_t>(spaces, 1));
  }
  return replace_invalid_utf8(out).text;
}

QuotableText::QuotableText(std::string_view text, bool is_json)
    : is_json_{is_json}, spellings_(text.size() + 1), is_end_(text.size() + 1) {
  text.remove_suffix(white_space_suffix(text));
  std::size_t spaces_end = 0;
  for (std::size_t at = 0, end = 0; at < text.size(); at = end) {
    const std::string_view rest = text.substr(at);
    const std::size_t size = utf8_sequence_size(rest);
    end = at + (size > 0 ? size : ill_formed_utf8_size(rest));
    add_spellings(at, end, size > 0 ? rest.substr(0, size) : "\uFFFD");
    if (at < spaces_end) continue;
    spaces_end = at + white_space_prefix(rest);
    if (spaces_end > at) {
      if (text.substr(at, spaces_end - at) != " ") add_spellings(at, spaces_end, " ");
      continue;
    }
    if (is_word_boundary(text, at)) starts_.push_back({at, at});
    is_end_[end] = is_word_boundary(text, end);
    // Some tokenizers show the model a letter and the accent behind it as one character.
    const std::size_t accent = utf8_sequence_size(text.substr(end));
    const auto composed = accent > 1 ? to_nfc(rest.substr(0, size + accent)) : std::nullopt;
    if (size > 0 && composed && utf8_sequence_size(*composed) == composed->size()) {
      add_spellings(at, end + accent, *composed);
    }
  }
}

void QuotableText::add_spellings(std::size_t begin, std::size_t end, std::string_view character) {
  constexpr std::string_view escaped = "\"\\/\b\f\n\r\t", escapes = "\"\\/bfnrt";
  std::vector<Spelling>& spellings = spellings_[begin];
  const std::uint32_t code = first_code_point(character);
  if (!is_json_) return spellings.push_back({code == '\n' ? " " : lower(character), end});
  if (code >= 0x20 && code != '"' && code != '\\') spellings.push_back({lower(character), end});
  if (const std::size_t i = escaped.find(character); i != std::string_view::npos) {
    spellings.push_back({std::string{'\\', escapes[i]}, end});
  } else if (code > 0xFFFF) {
    spellings.push_back(
        {fmt::format("\\u{:x}\\u{:x}", 0xD7C0 + (code >> 10U), 0xDC00 + (code & 0x3FFU)), end});
  } else if (code < 0x20 || code >= 0x7F) {
    spellings.push_back({fmt::format("\\u{:04x}", code), end});
  }
}

void QuotableText::follow(const Matches& before, std::string_view spelling, Matches& after) const {
  after.clear();
  for (const ByteRange match : before) {
    for (const Spelling& known : spellings_[match.end]) {
      if (known.bytes.front() != spelling.front() || !known.bytes.starts_with(spelling)) continue;
      const bool is_whole = known.bytes.size() == spelling.size();
      const ByteRange next{match.begin, is_whole ? known.end : match.end};
      const bool is_new =
          after.empty() || after.back().begin != next.begin || after.back().end != next.end;
      if (is_new) after.push_back(next);
    }
  }
}

}  // namespace hippocrypt::model
