#include "clinical/terms/term_rules.hpp"

#include <algorithm>
#include <array>
#include <functional>

#include "clinical/deidentify/lexicon.hpp"
#include "clinical/terms/abbreviations.hpp"
#include "clinical/terms/term_stems.hpp"
#include "task/notes/pattern_places.hpp"
#include "task/notes/words.hpp"

namespace hippocrypt::task {
namespace {

// Only so many bytes around a match are read, which keeps the work linear.
constexpr std::size_t context_bytes = 300;

// Unlike is_letter, this is false for the bytes of dashes such as U+2212.
bool is_plain_letter(char c) { return is_lower(c) || is_upper(c); }

std::string letters_in(std::string_view text, bool (*counts)(char) = is_letter) {
  std::string letters{text};
  std::erase_if(letters, std::not_fn(counts));
  return letters;
}

bool has_same_capitals(std::string_view term, std::string_view written) {
  const std::string own = letters_in(term), other = letters_in(written);
  return other == own || other == own + 's';
}

bool is_ordinary_word(const std::string& word) {
  // The dictionary has these as abbreviations, or lacks them because they are not English.
  constexpr std::string_view also_words =
      "ace aids aka als ami ana arb art bal bands bid cad chop dat echo ems eos est fib fish gad "
      "hit hob iron lad lap lima mac mae mag map meld mono pap pea peep peg pet rad rom sah soap "
      "sob stat tab tee tram vats";
  if (notes::has_word(also_words, word) || is_filler(word)) return true;
  const std::uint32_t classes = privacy::Lexicon::instance().classes(word);
  return (classes & privacy::word_abbreviation) == 0 &&
         (classes & (privacy::word_english | privacy::word_safe | privacy::word_first_name)) != 0;
}

// "COPD" matches "copd" and "HER2" matches "Her2", but "ALL" is not "all", and "MG" is not "mg".
bool fits_unless_word(std::string_view term, std::string_view written) {
  const std::string own = letters_in(term, is_plain_letter);
  const std::string letters = letters_in(written, is_plain_letter);
  if (has_same_capitals(own, letters)) return true;
  const bool is_numbered =
      std::ranges::any_of(written, is_digit) && std::ranges::none_of(written, is_space);
  return own.size() > 2 && (is_numbered || !is_ordinary_word(lower(letters)));
}

// A dash is a minus sign in "PR-, HER2-", but not before a result, nor in "ER- and PR-positive".
bool is_minus_sign(std::string_view text, notes::TextPlace dash) {
  static const RE2 result{
      R"((?i)^(?:[\s:=]*(?:[<>~]|\d|(?:pos|neg|result|pending|equivocal|strong|weak|moderate|)"
      R"(focal|diffuse|amplified|overexpress|score|not|non)(?:itiv\w*|ativ\w*|ly|ed|s)?\b))"
      R"(|\s*(?:and|or|/|,)\s*\w+-\s?pos))"};
  static const RE2 next_word{R"(^[ \t]*[\pL\d])"};
  const std::string_view after = text.substr(dash.end, context_bytes);
  const bool stands_apart = dash.begin > 0 && is_space(text[dash.begin - 1]);
  return !notes::has_match(after, result) && !(stands_apart && notes::has_match(after, next_word));
}

// A letter is a word of the sentence in "hepatitis a year ago", and in "A man fell".
bool is_word_of_sentence(std::string_view text, notes::TextPlace letter, bool is_whole_match) {
  static const RE2 next_word{R"(^\s+[\pL\d])"};
  static const RE2 time{R"((?i)^\s+(?:couple|day|decade|few|long|month|week|while|year)\b)"};
  const std::string_view written = text_at(text, letter);
  const std::string_view after = text.substr(letter.end, context_bytes);
  if (!notes::has_word("a e o y", lower(written)) || !notes::has_match(after, next_word) ||
      (letter.begin > 0 && !is_space(text[letter.begin - 1]) && !is_whole_match))
    return false;
  if (lower(written) == "a" && (is_whole_match || notes::has_match(after, time))) return true;
  const std::size_t begin = letter.begin - std::min(letter.begin, context_bytes);
  return is_lower(written[0]) &&
         std::ranges::any_of(text.substr(begin, 2 * context_bytes), is_upper);
}

bool ends_with_its_meaning(std::string_view text, std::span<const TextToken> match) {
  const TextToken& last = match.back();
  if (is_dash(last)) return is_minus_sign(text, last.place);
  return last.place.end - last.place.begin > 1 ||
         !is_word_of_sentence(text, last.place, match.size() == 1);
}

bool is_non(const TextToken& token) {
  static const std::uint64_t non = key_of_letters("non");
  return token.key == non;
}

// The languages are English and the Romance ones, German, Dutch, Swedish, and Chinese or Japanese.
bool is_negating_prefix(const TextToken& token) {
  static const std::array keys{key_of_letters("non"), key_of_letters("nicht"),
                               key_of_letters("niet"), key_of_letters("icke"),
                               key_of_letters("非")};
  return std::ranges::find(keys, token.key) != keys.end();
}

}  // namespace

const TermRules& first_term_rules() {
  static constexpr TermRules rules{
      1,
      text_tokens,
      has_same_capitals,
      [](std::string_view, std::span<const TextToken>) { return true; },
      defined_abbreviation,
      is_non,
      false};
  return rules;
}

const TermRules& second_term_rules() {
  static constexpr TermRules rules{
      2, refined_tokens, fits_unless_word, ends_with_its_meaning, sure_abbreviation, is_non, false};
  return rules;
}

const TermRules& newest_term_rules() {
  static constexpr TermRules rules{3,
                                   refined_tokens,
                                   fits_unless_word,
                                   ends_with_its_meaning,
                                   sure_abbreviation,
                                   is_negating_prefix,
                                   true};
  return rules;
}

}  // namespace hippocrypt::task
