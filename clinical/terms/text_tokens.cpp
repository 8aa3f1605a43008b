#include "clinical/terms/text_tokens.hpp"

#include <utf8proc.h>

#include <algorithm>
#include <span>
#include <utility>

#include "base/text.hpp"
#include "clinical/terms/term_words.hpp"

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

enum class Script : std::uint8_t { spaced, unspaced, katakana, mark };

Script script_of(utf8proc_int32_t code) {
  // Thai to Myanmar, Khmer, hiragana, Korean (whose particles join their words), rare ideographs.
  constexpr std::pair<int, int> unspaced[] = {{0x0E00, 0x109F}, {0x1780, 0x17FF},
                                              {0x3040, 0x309F}, {0xAC00, 0xD7A3},
                                              {0xF900, 0xFAFF}, {0x20000, 0x3FFFF}};
  const auto category = utf8proc_category(code);
  if ((category >= UTF8PROC_CATEGORY_MN && category <= UTF8PROC_CATEGORY_ME) || code == 0xFF9E ||
      code == 0xFF9F)
    return Script::mark;
  if ((code >= 0x30A0 && code <= 0x30FF) || (code >= 0xFF66 && code <= 0xFF9D))
    return Script::katakana;
  const auto has_it = [code](const auto& range) {
    return code >= range.first && code <= range.second;
  };
  return std::ranges::any_of(unspaced, has_it) ? Script::unspaced : Script::spaced;
}

// Appends the words of a token that may mix scripts, and returns the script of the last one.
Script add_by_script(std::string_view text, TextToken token, std::vector<TextToken>& tokens) {
  const std::size_t first = tokens.size();
  Script last = Script::mark;
  for (std::size_t at = token.place.begin; at < token.place.end;) {
    utf8proc_int32_t code = 0;
    const auto bytes = utf8proc_iterate(reinterpret_cast<const utf8proc_uint8_t*>(&text[at]),
                                        static_cast<std::ptrdiff_t>(token.place.end - at), &code);
    const Script script = bytes > 0 ? script_of(code) : Script::spaced;
    if (script != Script::spaced && token.gap == TokenGap::none) token.gap = TokenGap::plain;
    if (tokens.size() == first || script == Script::unspaced ||
        (script != Script::mark && script != last))
      tokens.push_back({{at, at}, token.key, std::exchange(token.gap, TokenGap::plain)});
    if (script != Script::mark) last = script;
    tokens.back().place.end = at += bytes > 0 ? static_cast<std::size_t>(bytes) : 1;
  }
  if (tokens.size() == first + 1) return last;
  for (TextToken& word : std::span{tokens}.subspan(first))
    word.key = key_of_letters(text_at(text, word.place));
  return last;
}

}  // namespace

bool is_dash(const TextToken& token) {
  static const std::uint64_t dash = spelling_hash("-");
  return token.key == dash;
}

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

std::vector<TextToken> refined_tokens(std::string_view text) {
  static const std::uint64_t negation = key_of_letters("non");
  constexpr std::size_t negation_size = 3, least_negated_size = 4;
  const auto begins_wide = [](char c) { return static_cast<unsigned char>(c) >= 0xE0; };
  const std::vector<TextToken> coarse = text_tokens(text);
  std::vector<TextToken> tokens;
  tokens.reserve(coarse.size());
  for (Script last = Script::spaced; TextToken token : coarse) {
    const std::string_view own = text_at(text, token.place);
    if (std::exchange(last, Script::spaced) != Script::spaced && token.gap == TokenGap::none)
      token.gap = TokenGap::plain;
    if (own == "\u2212") token.key = spelling_hash("-");
    if (is_dash(token) && !tokens.empty() && tokens.back().key == negation) continue;
    if (std::ranges::any_of(own, begins_wide)) {
      last = add_by_script(text, token, tokens);
    } else if (own.size() >= negation_size + least_negated_size && to_lower(own[0]) == 'n' &&
               lower(own.substr(0, negation_size)) == "non" && own.find('\'') == own.npos) {
      const std::size_t middle = token.place.begin + negation_size;
      tokens.push_back({{token.place.begin, middle}, negation, token.gap});
      tokens.push_back(
          {{middle, token.place.end}, key_of_letters(own.substr(negation_size)), TokenGap::none});
    } else {
      tokens.push_back(token);
    }
  }
  return tokens;
}

}  // namespace hippocrypt::task
