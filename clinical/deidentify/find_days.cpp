#include <algorithm>
#include <string>

#include "base/text.hpp"
#include "clinical/deidentify/document.hpp"
#include "clinical/deidentify/rules.hpp"
#include "clinical/deidentify/validators.hpp"

namespace hippocrypt::privacy {
namespace {

constexpr std::size_t context_tokens = 12;
constexpr double day_score = 0.6;

constexpr std::string_view joints[] = {"on", "by", "for", "from", "to", "between", "since"};

/// The number that one or two characters are, also where an OCR put letters in; -1: none.
int scanned_number(std::string_view text) {
  constexpr std::string_view letters = "OolISBZ", digits = "0011582";
  if (text.empty() || text.size() > 2) return -1;
  int number = 0;
  for (const char c : text) {
    const std::size_t letter = letters.find(c);
    const char digit = letter == std::string_view::npos ? c : digits[letter];
    if (!is_digit(digit)) return -1;
    number = 10 * number + (digit - '0');
  }
  return number;
}

/// Two numbers with a mark between them: a day and a month, or a ratio.
struct NumberPair {
  std::size_t first = 0;  ///< token
  std::size_t last = 0;
  int left = 0;
  int right = 0;
  char mark = 0;
  bool is_padded = false;   ///< 03/04
  bool is_misread = false;  ///< l2/15

  /// 4/5, 7/10, 2/6: as strength, pain and murmurs are graded.
  bool fits_a_scale() const {
    return left <= right && right > 1 && (right <= 6 || right == 8 || right == 10) && !is_padded;
  }
};

class DayFinder final : TokenFinder {
 public:
  explicit DayFinder(Document& document) : TokenFinder{document} {}

  void run() {
    for (std::size_t i = 0; i + 2 < tokens_.size(); ++i) {
      ++document_.work.token_steps;
      if (document_.taken[i] || scanned_number(document_.written(tokens_[i])) < 0) continue;
      const NumberPair pair = pair_at(i);
      if (pair.last == i) continue;
      document_.work.token_steps += context_tokens;
      if (is_day(pair)) {
        // "between 1/10 and 1/12"
        if (undecided_.last + 2 == pair.first && is_joint(pair.first - 1)) add(undecided_);
        add(pair);
        last_day_ = pair;
      }
      i = pair.last;
    }
  }

 private:
  void add(const NumberPair& pair) {
    document_.add_tokens(pair.first, pair.last, Category::date, day_score,
                         "day and month as numbers");
  }

  bool is_joint(std::size_t i) const {
    static constexpr std::string_view words[] = {"and", "to", "or", "through", "until"};
    return is_mark(i, "-,&") || is_one_of(words, tokens_[i].word);
  }

  /// The pair that starts at token `i`; one that ends there, too, if there is none.
  NumberPair pair_at(std::size_t i) const {
    const NumberPair none{i, i};
    const Token& mark = tokens_[i + 1];
    const Token& last = tokens_[i + 2];
    if (mark.blank_before || last.blank_before) return none;
    if (!mark.is_mark_of("/-.")) return none;
    const std::string_view left = document_.written(tokens_[i]);
    const std::string_view right = document_.written(last);
    const bool misread = tokens_[i].kind != TokenKind::number || last.kind != TokenKind::number;
    // At least one of them is read well.
    if (misread && tokens_[i].kind != TokenKind::number && last.kind != TokenKind::number) {
      return none;
    }
    const int first_number = scanned_number(left);
    const int second_number = scanned_number(right);
    if (second_number < 0 || is_joined(i)) return none;
    if (!is_numeric_date(std::to_string(first_number) + "/" + std::to_string(second_number))) {
      return none;
    }
    return {
        i,      i + 2, first_number, second_number, mark.mark, left[0] == '0' || right[0] == '0',
        misread};
  }

  /// Whether the pair at `i` is a part of something longer: 1-3/4, 3/4/2021, 3/4%.
  bool is_joined(std::size_t i) const {
    if (i > 0 && !tokens_[i].blank_before && !follows_a_day(i) && is_mark(i - 1, "/-.:+$#")) {
      return true;
    }
    const Token* next = at(i + 3);
    const Token* after = at(i + 4);
    if (next == nullptr || next->blank_before) return false;
    if (next->kind != TokenKind::mark || next->is_mark('%')) return true;
    return after != nullptr && !after->blank_before && after->kind != TokenKind::mark &&
           next->is_mark_of("/-.:") && !is_range(i + 3);
  }

  /// "-3/11" behind 3/4.
  bool is_range(std::size_t hyphen) const {
    return tokens_[hyphen].is_mark('-') && hyphen + 3 < tokens_.size() &&
           tokens_[hyphen + 2].is_mark('/') && tokens_[hyphen + 3].kind == TokenKind::number;
  }

  /// The others of "3/4, 3/11 and 3/18" and "3/4-3/11".
  bool follows_a_day(std::size_t first) const {
    const std::size_t last = last_day_.last;
    if (last == 0) return false;
    const bool has_point = last + 3 == first && tokens_[last + 1].is_mark('.');
    return (last + 2 == first || has_point) && is_joint(first - 1);
  }

  bool is_day(const NumberPair& pair) {
    if (counts_something(pair)) return false;
    if (follows_a_day(pair.first) && pair.mark == last_day_.mark) return true;
    const bool announced = is_announced(pair.first);
    if (pair.mark != '/') return (announced || follows_a_joint(pair)) && ends_a_phrase(pair);
    if (announced || names_an_event(pair.last + 1)) return true;
    const CueKind context = context_of(pair);
    if (context != CueKind::none) return context == CueKind::date;
    if (is_mark(pair.last + 1, ":")) return true;
    // Without a word that tells, what fits a scale is a grade, and 24/7 is always.
    if (pair.is_misread) return false;
    if (pair.fits_a_scale()) undecided_ = pair;
    return !pair.fits_a_scale() && !(pair.left == 24 && pair.right == 7);
  }

  /// "24 2/7 weeks", "1/2 tablet", "3/4 of the meal", "5/5 throughout", "in 3/12", "L 4/5".
  bool counts_something(const NumberPair& pair) const {
    static constexpr std::string_view counted[] = {
        "strength",    "power",    "murmur", "systolic", "diastolic", "throughout",
        "bilaterally", "nodes",    "cores",  "recall",   "ns",        "wks",
        "items",       "criteria", "dose",   "doses",    "scale",     "pain",
        "reflexes",    "pulses",   "point",  "points",   "system",    "systems"};
    static constexpr std::string_view counting[] = {"in",    "x",    "every", "q",    "over",
                                                    "about", "than", "day",   "week", "cycle"};
    const Token* before = pair.first > 0 ? &tokens_[pair.first - 1] : nullptr;
    if (before != nullptr && tokens_[pair.first].breaks_before == 0) {
      const bool whole_number = before->kind == TokenKind::number && pair.left < pair.right &&
                                before->size() <= 2 && pair.right <= 8 && !pair.is_padded;
      const bool vertebra =
          before->size() == 1 && before->letter_case == TokenCase::capital &&
          std::string_view{"LCTS"}.find(document_.written(*before)) != std::string_view::npos;
      const bool counts = is_one_of(counting, before->word) && pair.right <= 12 && !pair.is_padded;
      if (whole_number || vertebra || counts) return true;
    }
    for (std::size_t i = pair.last + 1; i <= pair.last + 2; ++i) {
      const Token* token = at(i);
      if (token == nullptr || token->breaks_before > 0 || token->kind == TokenKind::mark) break;
      // "4/15 in good condition", "3/4 day 2" and "3/4 c/o pain" count nothing.
      const bool unit = i == pair.last + 1 && token->is(word_unit) && token->word != "in" &&
                        token->word != "day" && (token->size() > 1 || token->word == "l");
      if (unit || is_one_of(counted, token->word)) return true;
      if (token->word == "of" && pair.fits_a_scale()) return true;
    }
    return false;
  }

  /// A word directly before that only a day follows: "on 4-15", "seen 15.4.", "Tuesday 3/4".
  bool is_announced(std::size_t first) const {
    static constexpr std::string_view words[] = {
        "on",       "since",       "until",      "till",  "dated",   "seen",
        "admitted", "operated",    "discharged", "date",  "dob",     "lmp",
        "edd",      "scheduled",   "returned",   "visit", "surgery", "appointment",
        "appt",     "transferred", "am",         "pm"};
    std::size_t before = first;
    while (before > 0 && first - before < 2 && is_mark(before - 1, ":,")) --before;
    if (before == 0 || tokens_[before].breaks_before > 1) return false;
    const Token& word = tokens_[before - 1];
    return word.is(word_weekday) || is_one_of(words, word.word);
  }

  /// "the 3/4 visit", "3/4 labs".
  bool names_an_event(std::size_t i) const {
    static constexpr std::string_view events[] = {
        "visit", "surgery", "labs",   "ct",        "mri",       "appointment", "appt", "admission",
        "xray",  "echo",    "biopsy", "discharge", "procedure", "clinic",      "note", "cxr"};
    const Token* token = at(i);
    return token != nullptr && token->breaks_before == 0 && is_one_of(events, token->word);
  }

  /// "for 4-15", which counts nothing that comes in fours.
  bool follows_a_joint(const NumberPair& pair) const {
    return pair.mark == '-' && pair.right > 12 && pair.first > 0 &&
           is_one_of(joints, tokens_[pair.first - 1].word);
  }

  /// "on 4-15 for a check" and "on 4-15.", but not "on 2-3 pillows" and "on 2.5 L".
  bool ends_a_phrase(const NumberPair& pair) const {
    static constexpr std::string_view words[] = {"and",   "at",      "by",  "for", "with", "when",
                                                 "after", "because", "due", "he",  "she",  "the",
                                                 "was",   "to",      "in",  "via", "as",   "from"};
    const Token* next = at(pair.last + 1);
    const bool stops = next == nullptr || next->breaks_before > 0 || next->kind == TokenKind::mark;
    // 15.4 is a day only with its second point.
    if (pair.mark == '.') return next != nullptr && next->is_mark('.') && !next->blank_before;
    return stops || is_one_of(words, next->word);
  }

  /// What the sentence says before the pair: a word of days, of grades, or nothing.
  CueKind context_of(const NumberPair& pair) const {
    static constexpr std::string_view any_scale[] = {
        "apgar",  "apgars", "gcs",     "nodes",  "node",   "cores", "score",
        "scored", "scale",  "recall",  "vision", "acuity", "mmse",  "moca",
        "phq",    "gad",    "barthel", "slums",  "ratio",  "allred"};
    // These say what a number is, not that it is a grade.
    static constexpr std::string_view vague[] = {"positive", "negative", "out"};
    CueKind found = CueKind::none;
    for (std::size_t i = pair.first; i > 0 && pair.first - i < context_tokens; --i) {
      const Token& here = tokens_[i];
      const Token& before = tokens_[i - 1];
      const bool decimal = here.kind == TokenKind::number && !here.blank_before;  // 8.7
      const bool starts = here.starts_sentence && !before.is_mark(':') && !decimal;
      if (here.breaks_before > 1 || starts) break;
      // "pain controlled, CT head 3/4": what stands beside the pair decides.
      if (before.is_mark(',') && found == CueKind::date) return found;
      const Cue* cue =
          document_.cue_before[i] > 0 ? &document_.cues[document_.cue_before[i] - 1] : nullptr;
      if (cue == nullptr || cue->last_token != i - 1) continue;
      const std::string& word = tokens_[cue->first_token].word;
      if (cue->kind == CueKind::date && !is_one_of(joints, word)) found = CueKind::date;
      if (cue->kind == CueKind::no_date && !is_one_of(vague, word) &&
          (i == pair.first || pair.fits_a_scale() || is_one_of(any_scale, word))) {
        return CueKind::no_date;
      }
    }
    return found;
  }

  NumberPair last_day_;
  NumberPair undecided_;  ///< the last that could be a day and could be a grade
};

}  // namespace

void find_days(Document& document) { DayFinder{document}.run(); }

}  // namespace hippocrypt::privacy
