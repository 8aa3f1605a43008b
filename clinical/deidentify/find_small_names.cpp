#include <algorithm>
#include <string>

#include "clinical/deidentify/name_words.hpp"

namespace hippocrypt::privacy {
namespace {

constexpr std::size_t min_first_name_bytes = 4;
constexpr std::size_t min_last_name_bytes = 5;

/// What the words before a name in lower case say of it.
enum class NameCue : std::uint8_t {
  none,
  person,  ///< patient, wife: a name may follow, or what became of them
  name,    ///< spoke with, my name is: a person follows
  title,   ///< mr, dr: a name follows
};

/// Names as people type them in a hurry: "spoke to sarah", "patient michael johnson".
class SmallNameFinder final : NameWords {
 public:
  explicit SmallNameFinder(Document& document) : NameWords{document} {}

  void run() {
    if (caps_) return;
    for (std::size_t i = 0; i < tokens_.size(); ++i) {
      document_.work.token_steps += 2 * max_name_words;
      if (!is_small(i)) continue;
      const NameCue cue = cue_before(i);
      if (!starts_a_name(i, cue)) continue;
      const std::size_t end = end_of(i, cue);
      const bool listed = is_listed(tokens_[i]) || is_listed(tokens_[end - 1]);
      const double unlisted_score = cue == NameCue::title ? 0.6 : 0.65;
      add_name(i, end, listed || cue == NameCue::name ? 0.7 : unlisted_score, "name in lower case");
      i = end - 1;
    }
  }

 private:
  /// A word in lower case that stands by itself, not in an address or a file's name.
  bool is_small(std::size_t i) const {
    const Token* token = at(i);
    if (token == nullptr || !token->is_word() || token->letter_case != TokenCase::lower ||
        document_.taken[i] || token->size() < 2 || token->read_wrong) {
      return false;
    }
    const bool joined_before = i > 0 && !token->blank_before && is_mark(i - 1, "@._/\\#=");
    const bool joined_after = is_mark(i + 1, "@_/") && !tokens_[i + 1].blank_before;
    return !joined_before && !joined_after;
  }

  /// On a list of names, and no word of any other kind.
  static bool is_listed(const Token& token) {
    return token.is(any_name) &&
           !token.is(known_as_other | word_english | word_particle | word_city | word_abbreviation);
  }

  /// Nothing at all is known of it.
  static bool is_new(const Token& token) {
    return token.classes == 0 && token.size() >= min_first_name_bytes &&
           !has_clinical_suffix(token.word);
  }

  bool is_title(std::size_t i) const {
    return is_short_title(tokens_[i]) && tokens_[i].letter_case == TokenCase::lower &&
           (i == 0 || tokens_[i - 1].kind != TokenKind::number);  // 162 ms
  }

  NameCue cue_before(std::size_t i) const {
    static constexpr std::string_view talks[] = {"spoke",  "spoken", "speak", "speaking",
                                                 "talked", "met",    "meet",  "discussed"};
    static constexpr std::string_view closings[] = {"thanks", "regards", "sincerely", "thx"};
    static constexpr std::string_view persons[] = {"patient", "pt",     "client", "resident",
                                                   "nurse",   "doctor", "rn",     "practitioner"};
    if (i == 0) return NameCue::none;
    const Token& before = tokens_[i - 1];
    if (before.is(word_kin) || is_one_of(persons, before.word)) return NameCue::person;
    if (before.word == "named") return NameCue::name;
    if (is_title(i - 1) || (i > 1 && before.is_mark('.') && is_title(i - 2))) return NameCue::title;
    if (i < 2) return NameCue::none;
    const Token& second = tokens_[i - 2];
    const bool closes = before.is_mark(',') && is_one_of(closings, second.word);
    const bool labels = before.is_mark(':') && second.is(word_role);
    const bool names = before.word == "is" && second.word == "name";
    const bool talks_with =
        (before.word == "with" || before.word == "to") && is_one_of(talks, second.word);
    const bool d_w =
        before.word == "w" && second.is_mark('/') && i > 2 && tokens_[i - 3].word == "d";
    if (closes || labels || names || talks_with || d_w) return NameCue::name;
    const bool initial = before.is_mark('.') && second.is_word() && second.size() == 1;
    return initial ? NameCue::person : NameCue::none;
  }

  /// What follows a name that is also a word: "spoke with mark about", not "with art therapy".
  bool ends_here(std::size_t i) const {
    static constexpr std::string_view words[] = {
        "about", "today", "on",   "at",        "and",   "who", "by", "over",
        "this",  "re",    "from", "regarding", "again", "via", "in", "also"};
    const Token* token = at(i);
    return token == nullptr || token->kind == TokenKind::mark || token->breaks_before > 0 ||
           is_one_of(words, token->word) || document_.tells_of_a_person(i);
  }

  bool starts_a_name(std::size_t i, NameCue cue) const {
    const Token& token = tokens_[i];
    if (is_listed(token)) return cue != NameCue::none || is_plainly_a_name(i);
    if (cue == NameCue::none) {
      return (token.is(word_first_name) || is_new(token)) && is_introduced(i);
    }
    if (token.is(any_name)) return is_name_in_place(i, cue);
    if (!is_new(token)) return false;
    if (cue == NameCue::title) return !has_common_suffix(token.word);
    // After "patient" stand verbs and short forms, too.
    return cue == NameCue::name || continues(i + 1, cue) || document_.tells_of_a_person(i + 1);
  }

  /// A listed name without a cue.
  bool is_plainly_a_name(std::size_t i) const {
    const Token& token = tokens_[i];
    const bool is_first = token.is(word_first_name);
    if (is_first && token.size() >= min_first_name_bytes) return true;
    const bool particle = at(i + 1) != nullptr && at(i + 1)->is(word_particle) && is_small(i + 2) &&
                          is_listed(tokens_[i + 2]);
    // "wang xiaoming was admitted"
    if (is_small(i + 1) && is_new(tokens_[i + 1]) && document_.tells_of_a_person(i + 2))
      return true;
    return (is_first || token.size() >= min_last_name_bytes) &&
           (particle || document_.tells_of_a_person(i + 1) || is_introduced(i));
  }

  /// Hope, Mark, Young after a cue.
  bool is_name_in_place(std::size_t i, NameCue cue) const {
    const Token& token = tokens_[i];
    if (token.word == "will" || token.is(word_kin | word_role | word_unit)) return false;
    if (token.is(word_month)) return at(i + 1) != nullptr && at(i + 1)->is(word_last_name);
    if (cue == NameCue::title) return true;
    if (token.is(word_first_name) && continues(i + 1, cue)) return true;
    // "nurse kelly called", but not "patient hope is limited"
    const bool only_eponym = !token.is(word_safe | word_english);
    return (cue == NameCue::name || only_eponym) && ends_here(i + 1);
  }

  /// Whether word `i` may go on with a name.
  bool continues(std::size_t i, NameCue cue) const {
    if (!is_small(i) || tokens_[i].breaks_before > 0) return false;
    const Token& token = tokens_[i];
    if (is_listed(token)) return true;
    if (token.is(any_name | word_name_too) &&
        !token.is(word_kin | word_role | word_title | word_unit)) {
      const bool surname = token.is(word_last_name) && !token.is(word_safe | word_english);
      return surname || ends_here(i + 1);
    }
    return cue != NameCue::none && is_new(token);
  }

  /// The end of the name that starts at `first`: "maria garcia", "nguyen van minh", "smith, john".
  std::size_t end_of(std::size_t first, NameCue cue) const {
    std::size_t end = first + 1;
    while (end < first + 4 && at(end) != nullptr) {
      const Token& token = tokens_[end];
      const bool comma = token.is_mark(',') && end == first + 1 && cue != NameCue::none &&
                         is_small(end + 1) && is_listed(tokens_[end + 1]) &&
                         tokens_[end + 1].is(word_first_name);
      if (continues(end, cue)) {
        ++end;
      } else if (comma || (token.is(word_particle) && continues(end + 1, cue))) {
        end += 2;
      } else {
        break;
      }
    }
    return end;
  }
};

}  // namespace

void find_small_names(Document& document) { SmallNameFinder{document}.run(); }

}  // namespace hippocrypt::privacy
