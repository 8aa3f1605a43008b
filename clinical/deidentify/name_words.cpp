#include "clinical/deidentify/name_words.hpp"

namespace hippocrypt::privacy {
namespace {

// Words that no name contains, unless they are also on a list of names.
constexpr std::uint32_t never = word_role | word_kin | word_unit | word_weekday | word_drug |
                                word_place | word_state | word_title;

}  // namespace

bool NameWords::is_initial(std::size_t i) const {
  return i < tokens_.size() && tokens_[i].is_word() && tokens_[i].size() == 1 &&
         tokens_[i].letter_case == TokenCase::capital;
}

bool NameWords::is_abbreviation(std::size_t i) const {
  const Token& token = tokens_[i];
  if (token.letter_case != TokenCase::upper) return false;
  const bool listed = token.is(word_abbreviation);
  if (listed && (!caps_ || !token.is(any_name))) return true;
  // In a text in capitals ANA is a person, and so are ED GARCIA and MA LIN.
  const bool named = i + 1 < tokens_.size() && tokens_[i + 1].is(any_name);
  const bool state = document_.lexicon.is_state_abbreviation(document_.written(token));
  return token.size() == 2 && (listed || state) && !named;
}

bool NameWords::is_unknown(const Token& token) {
  return !token.is(known_as_other) && token.size() >= 3;
}

bool NameWords::is_plain_name(const Token& token) {
  return token.is(any_name) && !token.is(word_safe | word_eponym | word_month | word_state |
                                         word_role | word_kin | word_unit | word_drug);
}

bool NameWords::is_introduced(std::size_t i) const {
  static constexpr std::string_view suffered[] = {
      "seen",    "admitted",     "discharged",  "referred", "born",      "advised",   "told",
      "brought", "hospitalized", "transferred", "examined", "evaluated", "diagnosed", "treated"};
  const Token* verb = at(i + 1);
  const Token* relative = at(i + 3);
  if (verb != nullptr && verb->is_mark(',') && relative != nullptr && relative->is(word_kin)) {
    return at(i + 2)->word == "his" || at(i + 2)->word == "her";
  }
  if (verb == nullptr || (verb->word != "is" && verb->word != "was")) return false;
  std::size_t next = i + 2;
  if (at(next) != nullptr && (at(next)->word == "a" || at(next)->word == "an")) ++next;
  if (at(next) == nullptr) return false;
  if (at(next)->kind != TokenKind::number) return is_one_of(suffered, at(next)->word);
  next += is_mark(next + 1, "-") ? 2U : 1U;
  return at(next) != nullptr && at(next)->word.starts_with('y');  // year, yo
}

bool NameWords::ends_a_name(std::size_t i) const {
  if (i >= tokens_.size() || document_.taken[i] || caps_) return false;
  const Token& token = tokens_[i];
  constexpr std::uint32_t never_last = word_role | word_kin | word_title | word_credential |
                                       word_unit | word_month | word_weekday | word_place |
                                       word_condition | word_drug | word_state;
  if (token.letter_case != TokenCase::capital || token.size() < 2 || token.breaks_before > 0 ||
      token.starts_sentence || token.is(never_last)) {
    return false;
  }
  if (document_.tells_of_a_person(i + 1)) return token.is(word_safe | word_english);
  const bool label = i + 1 < tokens_.size() &&
                     (tokens_[i + 1].is_mark(':') || tokens_[i + 1].kind == TokenKind::number);
  return token.is(word_name_too) && !label &&
         (i + 1 >= tokens_.size() || !is_capital(tokens_[i + 1]));
}

bool NameWords::may_be_name(std::size_t i) const {
  if (i >= tokens_.size() || document_.taken[i]) return false;
  const Token& token = tokens_[i];
  if (!is_capital(token) || is_abbreviation(i)) return false;
  if (token.size() == 1) return true;
  if (token.is(any_name)) return !token.is(word_unit | word_weekday);
  if (token.is(never | word_safe | word_credential | word_month)) return false;
  if (token.is(word_condition)) return false;
  if (token.is(word_english) && (caps_ || !token.is(word_name_too))) return false;
  return !(caps_ && has_common_suffix(token.word));
}

std::size_t NameWords::name_end(std::size_t first, bool comma, bool across_lines) const {
  std::size_t end = first;
  std::size_t words = 0;
  for (std::size_t i = first; i < tokens_.size() && words < max_name_words;) {
    if (i > first && (!adjoins(i) || (!across_lines && tokens_[i].breaks_before > 0))) break;
    if (i > first && tokens_[i].starts_sentence && words > 0 && !tokens_[i - 1].is_mark('.')) {
      break;
    }
    if (may_be_name(i)) {
      ++words;
      end = ++i;
      if (is_mark(i, ".") && tokens_[i - 1].size() == 1 && !tokens_[i].blank_before) {
        end = ++i;
      }
      continue;
    }
    if (tokens_[i].is(word_particle) && i + 1 < tokens_.size() && adjoins(i + 1) &&
        (may_be_name(i + 1) || tokens_[i + 1].is(word_particle)) && words < max_name_words) {
      ++words;
      ++i;
      continue;
    }
    if (comma && words == 1 && tokens_[i].is_mark(',') && may_be_name(i + 1)) {
      comma = false;
      ++i;
      continue;
    }
    if (words > 0 && end == i && ends_a_name(i)) ++end;
    break;
  }
  return end;
}

void NameWords::add_name(std::size_t first, std::size_t end, double score, std::string_view rule) {
  if (end <= first) return;
  document_.add_tokens(first, end - 1, Category::name, score, rule);
  age_after(end);
}

void NameWords::age_after(std::size_t end) {
  if (end + 1 >= tokens_.size() || !tokens_[end].is_mark(',')) return;
  const Token& age = tokens_[end + 1];
  const std::string_view digits = document_.written(age);
  const bool old = (digits.size() == 2 && digits[0] == '9') ||
                   (digits.size() == 3 && digits[0] == '1' && digits[1] <= '2');
  const bool stands_alone = end + 2 >= tokens_.size() || is_mark(end + 2, ",.;");
  if (age.kind == TokenKind::number && old && stands_alone) {
    document_.add_tokens(end + 1, end + 1, Category::age, 0.7, "age after a name");
  }
}

}  // namespace hippocrypt::privacy
