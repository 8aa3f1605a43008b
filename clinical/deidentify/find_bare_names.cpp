#include <algorithm>
#include <string>

#include "clinical/deidentify/name_words.hpp"

namespace hippocrypt::privacy {
namespace {

class BareNameFinder final : NameWords {
 public:
  explicit BareNameFinder(Document& document) : NameWords{document} {}

  void run() {
    for (std::size_t i = 0; i < tokens_.size(); ++i) {
      document_.work.token_steps += 2 * max_name_words;
      if (tokens_[i].is_word() && !document_.taken[i]) by_itself(i);
    }
    extend();
  }

 private:
  /// A month, or a word that starts a name of a disease.
  bool is_eponym_use(std::size_t i) const {
    if (!tokens_[i].is(word_eponym)) return false;
    if (is_thing(i)) return true;
    for (std::size_t next = i + 1; next < tokens_.size() && next <= i + 3; ++next) {
      if (tokens_[next].is(word_condition)) return true;
      if (!tokens_[next].is(word_eponym) && !tokens_[next].is_mark('-')) break;
    }
    return (i > 0 && tokens_[i - 1].is(word_eponym) && !tokens_[i - 1].is(any_name)) ||
           !tokens_[i].is(any_name);
  }

  /// "a Foley", "Foley removed", "Norton 14".
  bool is_thing(std::size_t i) const {
    static constexpr std::string_view articles[] = {"a", "an", "the", "no", "via"};
    static constexpr std::string_view handled[] = {"removed",   "placed",   "inserted", "changed",
                                                   "exchanged", "draining", "patent",   "intact",
                                                   "care",      "output",   "clamped"};
    const Token* next = at(i + 1);
    const bool family = next != nullptr && (next->word == "family" || next->is(word_kin));
    if (i > 0 && !family && is_one_of(articles, tokens_[i - 1].word)) return true;
    if (next == nullptr || next->breaks_before > 0) return false;
    const bool scored =
        next->kind == TokenKind::number && next->size() <= 2 && !is_mark(i + 2, "/");
    return scored || is_one_of(handled, next->word);
  }

  /// "Xyz 50 mg", "Xyz ER 2.5 mg": whatever has a dose is a medicine.
  bool is_medicine(std::size_t i) const {
    static constexpr std::string_view doses[] = {"mg",    "mcg",   "ml",     "units",
                                                 "unit",  "meq",   "tablet", "tablets",
                                                 "puffs", "drops", "capsule"};
    std::size_t next = i + 1;
    if (at(next) != nullptr && at(next)->is_word() && at(next)->size() <= 3 &&
        is_capital(*at(next))) {
      ++next;
    }
    bool number = false;
    for (std::size_t end = next + 4; next < end && at(next) != nullptr; ++next) {
      const Token& token = *at(next);
      if (token.breaks_before > 0) return false;
      if (token.kind == TokenKind::mixed) return token.word.substr(token.word.size() - 2) == "mg";
      if (token.kind != TokenKind::number && !(number && token.kind == TokenKind::mark)) break;
      number = true;
    }
    return number && at(next) != nullptr && is_one_of(doses, at(next)->word);
  }

  /// "XYZPCT 85", "AST, XYZPCT, ALT": a test.
  bool is_test(std::size_t i) const {
    const std::size_t value = i + 1 + (is_mark(i + 1, ":") ? 1U : 0U);
    const Token* number = at(value);
    const Token* unit = is_mark(value + 1, "-") ? at(value + 2) : at(value + 1);
    const bool age = unit != nullptr && unit->is_word() &&
                     (unit->word.front() == 'y' || unit->word == "m" || unit->word == "f");
    if (number != nullptr && number->kind == TokenKind::number && number->breaks_before == 0 &&
        !age) {
      return true;
    }
    const auto is_test_too = [this](std::size_t t) {
      const Token* token = at(t);
      return token != nullptr && token->letter_case == TokenCase::upper &&
             (token->kind == TokenKind::mixed || token->is(word_abbreviation | word_safe)) &&
             !token->is(any_name | word_credential);
    };
    return (i >= 2 && is_mark(i - 1, ",/") && is_test_too(i - 2)) ||
           (is_mark(i + 1, ",/") && is_test_too(i + 2));
  }

  bool is_month_use(std::size_t i) const {
    if (!tokens_[i].is(word_month)) return false;
    const Token* next = at(i + 1);
    if (next != nullptr && (next->kind == TokenKind::number || next->is_mark(','))) return true;
    if (i == 0 || !tokens_[i - 1].is_word()) return false;
    static constexpr std::string_view words[] = {"in",     "of",    "since", "until", "by",  "last",
                                                 "next",   "every", "this",  "early", "mid", "late",
                                                 "during", "each",  "from",  "to"};
    return is_one_of(words, tokens_[i - 1].word);
  }

  bool is_start(const Token& token) const { return token.starts_sentence || token.starts_line; }

  /// Names without a cue, by lists and by how they are written.
  void by_itself(std::size_t i) {
    const Token& token = tokens_[i];
    if (!is_capital(token) || is_abbreviation(i) || is_eponym_use(i) || is_month_use(i)) return;
    if (is_medicine(i)) return;
    if (initial_and_name(i) || first_and_last(i)) return;
    if (token.size() < 2 || is_thing_or_test(i)) return;
    if (token.letter_case == TokenCase::upper && !caps_) return single_upper(i);
    if (is_plain_name(token)) return add_name(i, i + 1, 0.7, "listed name");
    if (token.is(any_name)) return ambiguous(i);
    if (!is_unknown(token)) return;
    if (is_unlisted(token)) return unknown(i);
    if (token.is(word_name_too)) ambiguous(i);
  }

  /// "a Carpenter", "Ana pending".
  bool is_thing_or_test(std::size_t i) const {
    if (i > 0 && (tokens_[i - 1].word == "a" || tokens_[i - 1].word == "an")) return true;
    const Token* next = at(i + 1);
    return tokens_[i].is(word_abbreviation) && next != nullptr &&
           (next->is(word_condition) || next->word == "pending" || next->kind == TokenKind::number);
  }

  /// J. Smith, J Smith.
  bool initial_and_name(std::size_t i) {
    if (!is_initial(i)) return false;
    if (i > 0 && !tokens_[i].blank_before && tokens_[i - 1].is_mark('/')) return false;  // 380 U/L
    std::size_t next = i + 1;
    const bool point = is_mark(next, ".");
    if (point) ++next;
    if (next >= tokens_.size() || !adjoins(next) || !may_be_name(next)) return false;
    const Token& name = tokens_[next];
    if (name.size() < 3 || tokens_[next].breaks_before > 0) return false;
    // "A Foley was placed"
    const bool article = tokens_[i].word == "a" || tokens_[i].word == "i";
    if (!point && (caps_ || article || !name.is(any_name))) return false;
    if (name.is(word_safe | word_eponym) && !name.is(word_last_name)) return false;
    if (name.letter_case == TokenCase::upper && !caps_ && !name.is(any_name)) return false;
    // "hepatitis B. Smith": a point may end a sentence, so an unknown word is needed there.
    add_name(i, name_end(next, false, true), 0.75, "initial and name");
    return true;
  }

  /// On no list at all, or on one of names.
  static bool is_unlisted(const Token& token) {
    return is_unknown(token) && !token.is(word_english | word_abbreviation);
  }

  /// John Smith, Smith-Jones Mary, Smith, John.
  bool first_and_last(std::size_t i) {
    const Token& token = tokens_[i];
    if (token.size() < 2) return false;
    std::size_t next = i + 1;
    while (is_initial(next) || (is_mark(next, ".") && is_initial(next - 1) && next - 1 > i)) {
      ++next;
      if (next > i + 4) return false;
    }
    const bool comma = next == i + 1 && is_mark(next, ",");
    if (comma) ++next;
    if (next >= tokens_.size() || !adjoins(next)) return false;
    if (!may_be_name(next) && !ends_a_name(next)) return false;
    const Token& second = tokens_[next];
    if (second.size() < 2 || is_eponym_use(next) || second.starts_sentence) return false;
    if (!caps_ &&
        (token.letter_case == TokenCase::upper) != (second.letter_case == TokenCase::upper)) {
      return false;
    }
    bool fits = false;
    if (comma) {
      fits = (is_plain_name(token) || (is_unknown(token) && is_start(token))) &&
             second.is(word_first_name) && !second.is(word_safe | word_state);
      fits = fits || (is_plain_name(token) && token.is(word_last_name) && is_unknown(second) &&
                      is_start(token));
      fits = fits || (token.is(word_last_name) && second.is(word_first_name) && is_start(token) &&
                      !(caps_ && token.is(word_safe) && second.is(word_safe)));
    } else {
      fits = token.is(word_first_name) && !token.is(word_state) &&
             (second.is(word_last_name) || is_unlisted(second) || ends_a_name(next));
      const bool sure = !is_start(token) || (!caps_ && is_plain_name(second));
      fits = fits || (is_unlisted(token) && second.is(word_last_name) && sure);
      fits = fits || (token.is(word_name_too | word_last_name) && !caps_ && is_plain_name(second));
    }
    if (!fits) return false;
    add_name(i, name_end(i, comma, true), 0.8, "first and last name");
    return true;
  }

  /// IN CAPITALS inside a text that is not: an acronym, or a name.
  void single_upper(std::size_t i) {
    const Token& token = tokens_[i];
    const bool neighbour = (i > 0 && document_.taken[i - 1] && tokens_[i - 1].is_word()) ||
                           (i + 2 < tokens_.size() && tokens_[i + 1].is_mark(',') &&
                            tokens_[i + 2].letter_case == TokenCase::upper &&
                            tokens_[i + 2].size() >= 3 && is_start(token));
    if (is_plain_name(token) && token.size() >= 4) {
      return add_name(i, std::max(i + 1, name_end(i, true, false)), 0.65, "listed name");
    }
    if (!is_unlisted(token) || has_common_suffix(token.word) || is_test(i)) return;
    if (token.read_wrong && !neighbour) return;  // HGBA1C
    if (token.size() >= 6 || (neighbour && token.size() >= 3)) {
      add_name(i, std::max(i + 1, name_end(i, neighbour, false)), 0.55, "unknown word in capitals");
    }
  }

  /// Hope, Brown, Mark: a capital inside a sentence makes them names.
  void ambiguous(std::size_t i) {
    const Token& token = tokens_[i];
    const Token* next = at(i + 1);
    const Token* after = at(i + 2);
    const bool kin_follows =
        next != nullptr && next->word == "is" && after != nullptr &&
        (after->word == "her" || after->word == "his" || after->word == "the") &&
        at(i + 3) != nullptr && at(i + 3)->is(word_kin);
    if (kin_follows) return add_name(i, i + 1, 0.6, "name of a relative");
    const std::string_view written = document_.written(token);
    const bool possessive = written.size() > 2 && written[written.size() - 2] == '\'';
    if (next != nullptr && ((possessive && next->is(word_kin)) || next->is(word_act))) {
      return add_name(i, i + 1, 0.6, "name of somebody who does something");
    }
    const bool may_start =
        token.is(word_first_name) || (token.is(word_last_name) && !token.is(word_safe));
    if (may_start && !token.is(word_month) && is_introduced(i)) {
      return add_name(i, i + 1, 0.6, "name of somebody who is introduced");
    }
    if (caps_ || is_start(token) || token.is(word_state | word_unit | word_place)) return;
    if (token.is(word_role | word_kin | word_credential | word_drug)) return;
    if (in_heading(i)) return;
    add_name(i, i + 1, 0.55, "capitalised word that is also a name");
  }

  /// Several capitalised common words in a row are a heading.
  bool in_heading(std::size_t i) const {
    const auto common_capital = [this](std::size_t t) {
      return t < tokens_.size() && is_capital(tokens_[t]) &&
             (tokens_[t].is(word_safe) ||
              (tokens_[t].is(word_english) && !tokens_[t].is(any_name))) &&
             !document_.taken[t];
    };
    return (i > 0 && common_capital(i - 1)) || common_capital(i + 1);
  }

  /// A capitalised word that nobody knows.
  void unknown(std::size_t i) {
    const Token& token = tokens_[i];
    if (has_clinical_suffix(token.word) || names_a_condition(i + 1)) return;
    if (caps_) {
      if (token.size() < 4 || has_common_suffix(token.word)) return;
      if (token.read_wrong && token.size() < 5) return;
      return add_name(i, i + 1, 0.5, "unknown word in capitals");
    }
    if (token.letter_case == TokenCase::inner) return;
    const bool common = has_common_suffix(token.word) && !document_.tells_of_a_person(i + 1);
    if (is_start(token) && (common || is_label(i))) return;
    add_name(i, i + 1, is_start(token) ? 0.5 : 0.6, "unknown capitalised word");
  }

  /// The "syndrome" of "Xyz syndrome", the "III" of "Xyz III".
  bool names_a_condition(std::size_t i) const {
    static constexpr std::string_view numerals[] = {"ii", "iii", "iv"};
    static constexpr std::string_view adjectives[] = {"present", "absent", "positive", "negative"};
    const Token* token = at(i);
    return token != nullptr && (is_one_of(numerals, token->word) ||
                                (token->is(word_condition) && !is_one_of(adjectives, token->word)));
  }

  /// "Xyz:" at the start of a line is a heading.
  bool is_label(std::size_t i) const { return is_mark(i + 1, ":"); }

  /// Initials and surnames beside what was found: "Maria G. Lopez", "Lopez Brown".
  void extend() {
    std::vector<bool> names = name_tokens();
    for (std::size_t i = 1; i < tokens_.size(); ++i) {
      document_.work.token_steps += 2;
      if (!names[i - 1] || document_.taken[i]) continue;
      if (!adjoins(i) || tokens_[i].starts_sentence) continue;
      const bool initial = is_initial(i) && tokens_[i].breaks_before == 0;
      const bool listed = is_capital(tokens_[i]) && tokens_[i].is(any_name) && !caps_ &&
                          !tokens_[i].is(word_role | word_unit | word_credential) &&
                          tokens_[i].breaks_before == 0;
      if (initial || listed || ends_a_name(i)) {
        document_.add_tokens(i, i, Category::name, 0.6, "beside a name");
        names[i] = true;
      }
    }
  }

  std::vector<bool> name_tokens() const {
    std::vector<bool> names(tokens_.size());
    for (const Span& span : document_.found) {
      if (span.category != Category::name) continue;
      for (std::size_t t = document_.token_at(span.begin);
           t < tokens_.size() && tokens_[t].begin < span.end; ++t) {
        names[t] = tokens_[t].is_word() && tokens_[t].size() > 1;
      }
    }
    return names;
  }
};

}  // namespace

void find_bare_names(Document& document) { BareNameFinder{document}.run(); }

}  // namespace hippocrypt::privacy
