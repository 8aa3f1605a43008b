#include "clinical/terms/term_words.hpp"

#include <utf8proc.h>

#include <algorithm>
#include <array>
#include <span>
#include <utility>

#include "base/characters.hpp"

namespace hippocrypt::task {
namespace {

enum class TermCharacter : std::uint8_t { gap, letter, digit, alone };

// Unicode does not decompose these letters, which people type without their stroke.
constexpr std::pair<char32_t, std::u32string_view> plain_letters[] = {
    {U'ø', U"o"},  {U'ł', U"l"}, {U'đ', U"d"}, {U'ı', U"i"}, {U'æ', U"ae"},
    {U'œ', U"oe"}, {U'−', U"-"}, {U'–', U"-"}, {U'’', U""}};

void append_folded(utf8proc_int32_t code, std::u32string& folded) {
  constexpr auto options = static_cast<utf8proc_option_t>(UTF8PROC_DECOMPOSE | UTF8PROC_COMPAT |
                                                          UTF8PROC_CASEFOLD | UTF8PROC_IGNORE);
  std::array<utf8proc_int32_t, 32> parts{};
  int state = 0;
  const auto count =
      utf8proc_decompose_char(code, parts.data(), std::ssize(parts), options, &state);
  if (count < 0 || count > std::ssize(parts)) return;
  for (const auto part : std::span{parts}.first(static_cast<std::size_t>(count))) {
    const auto c = static_cast<char32_t>(part);
    const auto* plain = std::ranges::find(plain_letters, c, [](const auto& p) { return p.first; });
    // From Devanagari on, marks are vowels rather than accents.
    const bool is_accent = c < 0x900 && utf8proc_category(part) == UTF8PROC_CATEGORY_MN;
    if (plain != std::end(plain_letters)) {
      folded += plain->second;
    } else if (!is_accent) {
      folded += c;
    }
  }
}

std::u32string folded_characters(std::string_view text) {
  std::u32string folded;
  folded.reserve(text.size());
  while (!text.empty()) {
    utf8proc_ssize_t size = 1;
    if (static_cast<unsigned char>(text[0]) >= 0x80) {
      utf8proc_int32_t code = 0;
      size = utf8proc_iterate(reinterpret_cast<const utf8proc_uint8_t*>(text.data()),
                              std::ssize(text), &code);
      append_folded(size > 0 ? code : ' ', folded);
    } else if (text[0] != '\'') {
      folded += static_cast<unsigned char>(to_lower(text[0]));
    }
    text.remove_prefix(size > 0 ? static_cast<std::size_t>(size) : 1);
  }
  return folded;
}

TermCharacter classify_character(char32_t c, char32_t next, TermCharacter before) {
  using enum TermCharacter;
  if (c >= 'a' && c <= 'z') return letter;
  if (c >= '0' && c <= '9') return digit;
  if ((c == '.' || c == ',') && before == digit && next >= '0' && next <= '9') return digit;
  if (c == '+' || c == '<' || c == '>' || c == U'≤' || c == U'≥') return alone;
  if (c == '-') {
    const bool ends_word = before != gap && (next == ' ' || next == ',' || next == '/');
    return ends_word || next == 0 || next == ')' ? alone : gap;
  }
  if (c < 0x80) return gap;
  if (c >= 0x3400 && c <= 0x9FFF) return alone;
  const auto category = utf8proc_category(static_cast<utf8proc_int32_t>(c));
  return category >= UTF8PROC_CATEGORY_LU && category <= UTF8PROC_CATEGORY_NO ? letter : gap;
}

std::uint64_t scatter_bits(std::uint64_t value) {
  constexpr std::uint64_t golden_ratio = 0x9E3779B97F4A7C15;
  value *= golden_ratio;
  return (value ^ (value >> 32)) * golden_ratio;
}

}  // namespace

std::string fold_term(std::string_view text) {
  const std::u32string characters = folded_characters(text);
  std::string words;
  words.reserve(text.size());
  TermCharacter before = TermCharacter::gap;
  for (std::size_t i = 0; i < characters.size(); ++i) {
    const char32_t c = characters[i];
    const TermCharacter kind = classify_character(c, characters[i + 1], before);
    const bool begins_word = std::exchange(before, kind) != kind || kind == TermCharacter::alone;
    if (kind == TermCharacter::gap) continue;
    if (begins_word && !words.empty()) words += ' ';
    if (c < 0x80) {
      words += c == ',' ? '.' : static_cast<char>(c);
    } else {
      words += utf8_of(c);
    }
  }
  return words;
}

std::vector<std::string_view> split_term(std::string_view folded) {
  std::vector<std::string_view> words;
  while (!folded.empty()) words.push_back(cut_at(folded, ' '));
  return words;
}

std::uint64_t spelling_hash(std::string_view folded) {
  std::uint64_t hash = 0xCBF29CE484222325;  // FNV-1a
  for (const char c : folded) hash = (hash ^ static_cast<unsigned char>(c)) * 0x100000001B3;
  return scatter_bits(hash);
}

}  // namespace hippocrypt::task
