#include "task/codes/text_tokens.hpp"

#include <utf8proc.h>

#include "base/text.hpp"
#include "task/codes/term_words.hpp"

namespace hippocrypt::task {
namespace {

enum class Glyph : std::uint8_t { letter, digit, space, hyphen, apostrophe, sign };

bool is_ascii_letter(char c) { return is_lower(c) || is_upper(c); }

// Returns the class of the first character, and its bytes.
std::pair<Glyph, std::size_t> first_glyph(std::string_view text) {
  using enum Glyph;
  if (text.empty()) return {sign, 0};
  if (is_ascii_letter(text[0])) return {letter, 1};
  if (is_digit(text[0])) return {digit, 1};
  if (is_space(text[0])) return {space, 1};
  utf8proc_int32_t code = 0;
  const auto bytes = utf8proc_iterate(reinterpret_cast<const utf8proc_uint8_t*>(text.data()),
                                      std::ssize(text), &code);
  if (bytes <= 0) return {sign, 1};
  const auto category = utf8proc_category(code);
  Glyph glyph = sign;
  if ((category >= UTF8PROC_CATEGORY_LU && category <= UTF8PROC_CATEGORY_NO) || code == 0xAD)
    glyph = code >= 0x3400 && code <= 0x9FFF ? sign : letter;  // An ideograph is a word.
  if (category == UTF8PROC_CATEGORY_ZS || code == 0x200B || code == 0xFEFF) glyph = space;
  if (category == UTF8PROC_CATEGORY_PD && code != U'—') glyph = hyphen;
  if (code == '\'' || code == U'’') glyph = apostrophe;
  return {glyph, static_cast<std::size_t>(bytes)};
}

std::size_t end_of_glyphs(std::string_view text, std::size_t at, Glyph glyph) {
  for (;;) {
    while (glyph == Glyph::letter && at < text.size() && is_ascii_letter(text[at])) ++at;
    const auto [next, bytes] = first_glyph(text.substr(at));
    const bool is_decimal = glyph == Glyph::digit && at + 1 < text.size() &&
                            (text[at] == '.' || text[at] == ',') && is_digit(text[at + 1]);
    if (next != glyph && !is_decimal) return at;
    at += bytes;
  }
}

// Gives singular and plural one form, as in "allergies", "metastases", "emboli" and "tumores".
void unify_number(std::string& word) {
  if (word.size() < 4) return;
  if (word.ends_with("sis")) return word.resize(word.size() - 2);
  if (word.ends_with('s') && word.find_last_of("siu", word.size() - 2) != word.size() - 2)
    word.pop_back();
  if (word.size() > 4 && word.ends_with("ie")) word.replace(word.size() - 2, 2, "y");
  if (word.size() > 4 && word.ends_with('e')) {
    for (const char* ending : {"se", "xe", "he", "ze", "ae", "ore", "one", "ale", "ade"}) {
      if (word.ends_with(ending)) word.pop_back();
    }
  }
  if (word.ends_with("us")) word.replace(word.size() - 2, 2, "i");
}

}  // namespace

std::uint64_t key_of_letters(std::string_view letters) {
  // "UTIs" is the plural of an abbreviation.
  if (letters.size() > 2 && letters.ends_with('s') && is_upper(letters[letters.size() - 2]))
    letters.remove_suffix(1);
  const bool is_plain = std::ranges::all_of(letters, is_ascii_letter);
  std::string word = is_plain ? lower(letters) : fold_term(letters);
  if (!is_plain) std::erase(word, ' ');
  unify_number(word);
  for (std::size_t at = 1; word.size() > 5 && at < word.size(); ++at) {
    const char before = word[at - 1];
    if (word[at] == 'e' && (before == 'a' || before == 'o')) word.erase(at - 1, 1);
    if (before == 'o' && at > 3 && word.compare(at, 2, "ur") == 0) word.erase(at, 1);
  }
  return spelling_hash(word);
}

std::vector<TextToken> text_tokens(std::string_view text) {
  using enum Glyph;
  std::vector<TextToken> tokens;
  tokens.reserve(text.size() / 4);
  std::size_t word_end = text.npos;
  for (std::size_t at = 0, next = 0; at < text.size(); at = next) {
    const auto [glyph, bytes] = first_glyph(text.substr(at));
    const bool is_word = glyph == letter || glyph == digit;
    next = is_word ? end_of_glyphs(text, at, glyph) : at + bytes;
    if (glyph == space) continue;
    if (glyph == apostrophe || glyph == hyphen) {
      const std::string_view rest = text.substr(next);
      if (glyph == apostrophe && at == word_end && end_of_glyphs(rest, 0, letter) == 1 &&
          to_lower(rest[0]) == 's')
        word_end = tokens.back().place.end = ++next;
      const bool joins =
          first_glyph(rest).first <= digit || rest.starts_with('\n') || rest.starts_with("\r\n");
      if (glyph == apostrophe || (at == word_end && joins)) continue;
    }
    const std::string_view own = text.substr(at, next - at);
    const auto between = notes::text_at(text, {tokens.empty() ? at : tokens.back().place.end, at});
    TokenGap gap = is_word && at == word_end ? TokenGap::none : TokenGap::plain;
    if (between.size() > 1 || (between.size() == 1 && between[0] < ' '))
      gap = between.starts_with('-') ? TokenGap::divided : TokenGap::wide;
    const std::uint64_t key =
        glyph == letter ? key_of_letters(own) : spelling_hash(glyph == hyphen ? "-" : own);
    tokens.push_back({{at, next}, key, gap});
    if (is_word) word_end = next;
  }
  return tokens;
}

}  // namespace hippocrypt::task
