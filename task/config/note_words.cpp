#include "task/config/note_words.hpp"

#include <re2/re2.h>
#include <utf8proc.h>

#include <algorithm>
#include <array>
#include <string>
#include <utility>

#include "base/ascii_prefix.hpp"
#include "base/text.hpp"
#include "base/trim.hpp"

namespace hippocrypt::task {
namespace {

constexpr std::size_t stem_letters = 12;
/// A small letter continues a sentence, as after a wrapped line, unless it has so many words.
constexpr std::size_t longest_continued_sentence = 50;
/// From here on, scripts are written without spaces, so each letter is a word.
constexpr char32_t first_ideograph = 0x2E80;

constexpr WordHash empty_word_hash = 0xCBF29CE484222325;
/// This is FNV-1a on code points.
constexpr WordHash hash_with(WordHash hash, char32_t c) { return (hash ^ c) * 0x100000001B3; }
constexpr WordHash finished_word(WordHash hash, bool is_number) {
  return (((hash ^ (hash >> 32)) * 0x9E3779B97F4A7C15) & ~WordHash{1}) | (is_number ? 1 : 0);
}

constexpr bool is_folded_digit(char32_t c) { return c - U'0' < 10; }
constexpr bool is_folded_letter(char32_t c) { return c - U'a' < 26 || c >= 0x80; }

/// Appends the letters of the first character, or a space, and returns its bytes.
std::size_t fold_character(std::string_view text, std::u32string& folded) {
  utf8proc_int32_t code = 0;
  const auto bytes = utf8proc_iterate(reinterpret_cast<const utf8proc_uint8_t*>(text.data()),
                                      static_cast<utf8proc_ssize_t>(text.size()), &code);
  std::array<utf8proc_int32_t, 18> parts{' '};  // No character has a longer decomposition.
  const auto options = static_cast<utf8proc_option_t>(UTF8PROC_DECOMPOSE | UTF8PROC_COMPAT);
  const auto count =
      bytes < 0 ? 1 : utf8proc_decompose_char(code, parts.data(), parts.size(), options, nullptr);
  for (std::size_t i = 0; std::cmp_less(i, count) && i < parts.size(); ++i) {
    const auto c = static_cast<char32_t>(utf8proc_tolower(parts[i]));
    const utf8proc_category_t kind = utf8proc_category(parts[i]);
    if (kind == UTF8PROC_CATEGORY_MN || kind == UTF8PROC_CATEGORY_CF) continue;
    const bool is_letter = kind >= UTF8PROC_CATEGORY_LU && kind <= UTF8PROC_CATEGORY_MC;
    if (is_letter && c >= first_ideograph) {
      folded.append({U' ', c, U' '});
    } else {
      folded += c < 0x80 || is_letter ? c : U' ';
    }
  }
  return bytes < 0 ? 1 : static_cast<std::size_t>(bytes);
}

void fold_text(std::string_view text, std::u32string& folded) {
  folded.resize(text.size());
  for (char32_t* out = folded.data(); const char c : text)
    *out++ = static_cast<unsigned char>(to_lower(c));
  if (ascii_prefix(text) == text.size()) return;
  for (folded.clear(); !text.empty();) {
    const bool is_ascii = static_cast<unsigned char>(text.front()) < 0x80;
    if (is_ascii) folded += static_cast<char32_t>(to_lower(text.front()));
    text.remove_prefix(is_ascii ? 1 : fold_character(text, folded));
  }
}

WordHash hash_of_word(const char32_t* begin, const char32_t* end, bool is_number) {
  if (!is_number && end - begin > 3 && end[-1] == U's') --end;
  WordHash hash = empty_word_hash;
  for (end = std::min(end, begin + std::min<std::ptrdiff_t>(end - begin, stem_letters));
       begin != end; ++begin)
    hash = hash_with(hash, *begin);
  return finished_word(hash, is_number);
}

/// The string's terminating zero ends every run.
void add_folded_words(const std::u32string& folded, std::vector<WordHash>& words) {
  for (const char32_t *at = folded.data(), *const end = at + folded.size(); at < end;) {
    const char32_t* const begin = at;
    while (is_folded_letter(*at)) ++at;
    const char32_t* const digits = at;
    while (is_folded_digit(*at)) ++at;
    if (at == begin) {
      ++at;
    } else if (digits == begin) {
      if (at[0] == U'.' && is_folded_digit(at[1]))
        at = std::find_if_not(at + 1, end, is_folded_digit);
      words.push_back(hash_of_word(begin, at, true));
    } else {
      if (at == digits || digits - begin > 1) words.push_back(hash_of_word(begin, digits, false));
      if (at != digits) words.push_back(hash_of_word(digits - 1, at, false));
    }
  }
}

/// Returns the bytes up to a line break, or through a sentence's mark that white space follows.
std::size_t first_piece_bytes(std::string_view text) {
  static constexpr auto may_end = [] {
    std::array<bool, 256> table{};
    for (const char c : std::string_view{".!?\r\n"}) table.at(static_cast<unsigned char>(c)) = true;
    return table;
  }();
  for (std::size_t at = 0; at + 1 < text.size(); ++at) {
    if (!may_end[static_cast<unsigned char>(text[at])]) continue;
    if (is_space(text[at])) return at;
    if (is_space(text[at + 1])) return at + 1;
  }
  return text.size() - (is_space(text.back()) ? 1 : 0);
}

}  // namespace

NoteWords read_note_words(std::string_view text) {
  NoteWords read;
  read.words.reserve(text.size() / 5);
  std::u32string folded;
  text = after_spaces(text);
  for (const char* begin = text.data(); !text.empty();) {
    const std::string_view piece = text.substr(0, first_piece_bytes(text));
    fold_text(piece, folded);
    add_folded_words(folded, read.words);
    text = after_spaces(text.substr(piece.size()));
    const std::size_t words =
        read.words.size() - (read.sentences.empty() ? 0 : read.sentences.back().end);
    if (!text.empty() && is_lower(text.front()) && words < longest_continued_sentence) continue;
    const std::string_view sentence{begin, piece.data() + piece.size()};
    if (words > 0) read.sentences.push_back({without_outer_spaces(sentence), read.words.size()});
    begin = text.data();
  }
  return read;
}

std::vector<WordHash> words_of_name(std::string_view name) {
  static const RE2 brackets{R"(\([^)]*\)|\[[^]]*\])"};
  std::string bare{name};
  if (name.find_first_of("([") != name.npos) RE2::GlobalReplace(&bare, brackets, " ");
  std::vector<WordHash> words = read_note_words(bare).words;
  const auto is_stop_word = [](WordHash word) {
    return std::ranges::count(stop_words(), word) > 0;
  };
  if (!std::ranges::all_of(words, is_stop_word)) std::erase_if(words, is_stop_word);
  std::ranges::sort(words);
  words.erase(std::unique(words.begin(), words.end()), words.end());
  return words;
}

const std::vector<WordHash>& stop_words() {
  static const NoteWords list = read_note_words(
      "a an and or of the in on to with by for from at as is are was were be due other unspecified "
      "nos specified elsewhere classified de del la el los las y o en con por");
  return list.words;
}

const std::vector<WordHash>& negating_words() {
  static const NoteWords list = read_note_words(
      "no not without negative denies denied absence absent free neither nor never sin niega "
      "negativo negativa ausencia ni");
  return list.words;
}

}  // namespace hippocrypt::task
