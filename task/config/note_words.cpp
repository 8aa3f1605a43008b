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

/// The only capital of a folded text is the X that stands for a code's digit.
constexpr bool is_folded_digit(char32_t c) { return c - U'0' < 10 || c == U'X'; }
constexpr bool is_ascii_capital(char32_t c) { return c - U'A' < 26; }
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

/// Leaves the capitals of ASCII.
void fold_text(std::string_view text, std::u32string& folded) {
  folded.resize(text.size());
  for (char32_t* out = folded.data(); const char c : text) *out++ = static_cast<unsigned char>(c);
  if (ascii_prefix(text) == text.size()) return;
  for (folded.clear(); !text.empty();) {
    const bool is_ascii = static_cast<unsigned char>(text.front()) < 0x80;
    if (is_ascii) folded += static_cast<char32_t>(text.front());
    text.remove_prefix(is_ascii ? 1 : fold_character(text, folded));
  }
}

constexpr bool is_cased_letter(char32_t c) { return is_folded_letter(c) || is_ascii_capital(c); }
constexpr bool stands_for_digit(char32_t c) { return (c | 32) == U'o' || (c | 32) == U'x'; }

bool begins_code(const char32_t* at) {
  return is_ascii_capital(at[0]) && (is_folded_digit(at[1]) || stands_for_digit(at[1])) &&
         !is_cased_letter(at[2]);
}

/// Takes an O or an X after a single capital. Scanners read a zero as O, which only a prefix or a
/// neighbouring code tells from a word: "pNO", "T2NOMX" and "NO MX", but not "NO TUMOUR".
bool is_digit_of_code(char32_t before_capital, const char32_t* at) {
  if (is_cased_letter(at[1]) && !begins_code(at + 1)) return false;
  if ((*at | 32) == U'x' || before_capital - U'a' < 26 || is_folded_digit(before_capital))
    return true;
  if (*at++ != U'O') return false;
  while (*at == U' ' || *at == U',') ++at;
  return begins_code(at) && (at[1] == U'0' || at[1] == U'O' || (at[1] | 32) == U'x');
}

/// Takes a p before a capital, and reads "pT 2" as " pT2" and a scanner's "pTlc" as "pT1c".
void mend_code(char32_t* at) {
  if (at[2] == U' ' && at[3] - U'0' < 10) {
    std::rotate(at, at + 2, at + 3);
  } else if ((at[2] == U'l' || (at[2] | 32) == U'i') &&
             !is_cased_letter(at[at[3] - U'a' < 4 ? 4 : 3])) {
    at[2] = U'1';
  }
}

void fold_case(std::u32string& text, bool in_context) {
  if (!in_context) {
    for (char32_t& c : text) c |= is_ascii_capital(c) ? 32U : 0U;
    return;
  }
  for (std::size_t at = 0, after_capital = 0; at < text.size(); ++at) {
    if (!is_ascii_capital(text[at])) continue;
    if (at > 0 && at != after_capital && text[at - 1] == U'p') mend_code(&text[at - 1]);
    if (!is_ascii_capital(text[at])) continue;  // It has moved on.
    const char32_t before = at == 0 ? U' ' : text[at - 1];
    const bool has_digit = (at == 0 || at != after_capital) && stands_for_digit(text[at + 1]) &&
                           is_digit_of_code(before, &text[at + 1]);
    text[at] |= 32;
    after_capital = at + 1;
    if (!has_digit) continue;
    char32_t& digit = text[++at];
    digit = (digit | 32) == U'x' ? U'X' : U'0';
  }
}

/// Returns the pattern for a text up to its next box, whose second group is an empty box; null if
/// the note has none. Underscores also replace identifiers, so they are a box only beside "_X_".
const RE2* box_pattern(std::string_view note) {
  const auto pattern = [](const std::string& empty, const std::string& ticked) {
    return R"((?s)(.*?)(?:(\[[ _]*\]|\( +\)|☐|□)" + empty + R"()|\[ *[xX✓✔] *\]|\( *[xX] *\)|☑|☒)" +
           ticked + ')';
  };
  static const RE2 tick{R"(\b_+[xX]_+\b)"}, usual{pattern("", "")};
  static const RE2 with_underscores{pattern(R"(|\b__+\b)", '|' + tick.pattern())};
  const auto has = [note](const char* part) { return note.find(part) != note.npos; };
  if ((has("_X_") || has("_x_")) && RE2::PartialMatch({note.data(), note.size()}, tick))
    return &with_underscores;
  return std::ranges::any_of(std::array{"[ ", "[]", "[_", "( ", "☐", "□"}, has) ? &usual : nullptr;
}

/// Returns a line without the options whose box is empty. An option follows its box, unless a box
/// ends the line.
std::string without_unticked(std::string_view line, const RE2& box) {
  std::vector<std::pair<std::string, bool>> parts;  // the text before each box, and its tick
  re2::StringPiece rest{line.data(), line.size()};
  for (std::string before, empty; RE2::Consume(&rest, box, &before, &empty);)
    parts.emplace_back(before, empty.empty());
  if (std::ranges::all_of(parts, [](const auto& part) { return part.second; }))
    return std::string{line};
  const std::string_view last{rest.data(), rest.size()};
  const bool boxes_follow = last.find_first_not_of(" \t.") == last.npos;
  std::string kept;
  bool is_ticked = true;
  for (const auto& [before, has_tick] : parts) {
    if (boxes_follow ? has_tick : is_ticked) kept += before + ' ';
    is_ticked = has_tick;
  }
  return is_ticked ? kept.append(last) : kept;
}

/// The stem of a word lacks its final s.
const char32_t* end_of_stem(const char32_t* begin, const char32_t* end) {
  return end - begin > 3 && end[-1] == U's' ? end - 1 : end;
}

WordHash hash_of_word(const char32_t* begin, const char32_t* end, bool is_number) {
  WordHash hash = empty_word_hash;
  for (end = begin + std::min<std::ptrdiff_t>(end_of_stem(begin, end) - begin, stem_letters);
       begin != end; ++begin)
    hash = hash_with(hash, *begin == U'X' ? U'x' : *begin);
  return finished_word(hash, is_number);
}

void add_word(const char32_t* begin, const char32_t* end, bool is_number, Spelling spelling,
              NoteWords& read) {
  read.words.push_back(hash_of_word(begin, end, is_number));
  if (spelling == Spelling::drop) return;
  for (const char32_t c : std::u32string_view{begin, end_of_stem(begin, end)}) {
    if (is_folded_letter(*begin)) read.letters += c == U'X' ? U'x' : c;
  }
  read.ends.push_back(read.letters.size());
}

constexpr bool is_in_word(char32_t c) { return is_folded_letter(c) || is_folded_digit(c); }

/// `prefix` has the letters before the code's own, and `after` points behind its digits.
WordForm form_of_code(char32_t before, std::u32string_view prefix, const char32_t* after) {
  if (prefix.ends_with(U'p') && prefix.size() <= 3) return WordForm::code_after_p;
  if (is_folded_digit(before)) return WordForm::code;
  if (!prefix.empty()) return WordForm::code_after_letters;
  if (*after != U' ' && *after != U'-') return WordForm::code;
  std::size_t letters = 0;
  while (letters < 4 && is_folded_letter(after[1 + letters])) ++letters;
  return letters == 4 ? WordForm::code_before_word : WordForm::code;
}

/// A dash is a sign only where it ends a word, or stands alone in brackets.
bool is_sign_at(char32_t before, const char32_t* at) {
  return *at == U'+' ||
         (*at == U'-' && (is_in_word(before) || before == U'(') && !is_in_word(at[1]));
}

/// The string's terminating zero ends every run.
void add_folded_words(const std::u32string& folded, bool in_context, Spelling spelling,
                      NoteWords& read) {
  for (const char32_t *at = folded.data(), *const end = at + folded.size(); at < end;) {
    const char32_t* const begin = at;
    const char32_t before = at == folded.data() ? U' ' : at[-1];
    while (is_folded_letter(*at)) ++at;
    const char32_t* const digits = at;
    while (is_folded_digit(*at)) ++at;
    if (at == begin) {
      if (in_context && is_sign_at(before, at)) add_word(at, at + 1, false, spelling, read);
      ++at;
    } else if (digits == begin) {
      if (at[0] == U'.' && is_folded_digit(at[1]))
        at = std::find_if_not(at + 1, end, is_folded_digit);
      add_word(begin, at, true, spelling, read);
    } else {
      if (at == digits || digits - begin > 1) add_word(begin, digits, false, spelling, read);
      if (at == digits) continue;
      add_word(digits - 1, at, false, spelling, read);
      if (!in_context) continue;
      read.forms.resize(read.words.size());
      read.forms.back() = form_of_code(before, {begin, digits - 1}, at);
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

WordHash hash_of_letters(std::u32string_view letters) {
  return finished_word(std::ranges::fold_left(letters, empty_word_hash, hash_with), false);
}

NoteWords read_note_words(std::string_view text, bool in_context, Spelling spelling) {
  const RE2* const box = in_context ? box_pattern(text) : nullptr;
  NoteWords read;
  read.words.reserve(text.size() / 5);
  std::u32string folded;
  text = after_spaces(text);
  for (const char* begin = text.data(); !text.empty();) {
    const std::string_view piece = text.substr(0, first_piece_bytes(text));
    fold_text(box != nullptr ? without_unticked(piece, *box) : piece, folded);
    fold_case(folded, in_context);
    add_folded_words(folded, in_context, spelling, read);
    text = after_spaces(text.substr(piece.size()));
    const std::size_t words =
        read.words.size() - (read.sentences.empty() ? 0 : read.sentences.back().end);
    if (!text.empty() && is_lower(text.front()) && words < longest_continued_sentence) continue;
    const std::string_view sentence{begin, piece.data() + piece.size()};
    if (words > 0) read.sentences.push_back({without_outer_spaces(sentence), read.words.size()});
    begin = text.data();
  }
  if (in_context) read.forms.resize(read.words.size());
  return read;
}

NoteWords read_name_words(std::string_view name, bool in_context) {
  static const RE2 brackets{R"(\([^)]*\)|\[[^]]*\])"};
  std::string bare{name};
  if (name.find_first_of("([") != name.npos) RE2::GlobalReplace(&bare, brackets, " ");
  NoteWords read = read_note_words(bare, in_context);
  read.sentences.clear();  // They point into the copy.
  return read;
}

std::vector<WordHash> words_of_name(std::string_view name, bool in_context) {
  std::vector<WordHash> words = read_name_words(name, in_context).words;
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
