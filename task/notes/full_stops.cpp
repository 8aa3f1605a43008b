#include "task/notes/full_stops.hpp"

#include <algorithm>

#include "base/characters.hpp"
#include "base/text.hpp"
#include "base/visible_ascii.hpp"
#include "task/notes/pattern_places.hpp"
#include "task/notes/sentence_marks.hpp"
#include "task/notes/words.hpp"

namespace hippocrypt::notes {
namespace {

constexpr std::string_view titles_of_persons = "dr dra dres drs hr mme mr mrs ms mt prof sr sra st";
/// These stand before another word, which may have a capital.
constexpr std::string_view leading_abbreviations =
    "approx aprox av avd avda bilat bzw cf ctra e.g fig figs i.e incl poss prev prob susp v.a "
    "vs z.b z.n";
/// These may also end a sentence.
constexpr std::string_view shortened_words =
    "abd abn al ant art assoc ca cardio chr cms dcha dcho degen dept dis dx esp etc evid ext "
    "fam gastro gen hosp hrs hx inc inf izda izdo lat lt max med meds min mod neg neuro occas "
    "ortho pos post pt pulm resp rt sec sig sp spp staph strep sup sx tab tabs tto vasc wks yrs";
constexpr std::string_view sentence_openers =
    "denied denies he her his it niega no patient pt reports se she the there they this we";

/// Returns the last word, of which only so much is read that the work stays linear.
std::string_view nearest_word(std::string_view before, std::size_t most_bytes = 200) {
  return last_word(before.substr(before.size() - std::min(before.size(), most_bytes)));
}

bool opens_sentence(std::string_view after) {
  return has_word(sentence_openers, lower(first_word(after)));
}

/// A letter ends a sentence unless it is an initial. That follows a name or a word such as "by" or
/// "of", or stands before a species.
bool ends_after_letter(std::string_view earlier, std::string_view after) {
  static const RE2 species{R"((?i)^(?:albicans|aureus|coli|diff|difficile|pneumoniae|pylori)\b)"};
  constexpr std::string_view lettered =
      "class factor flu grade group haemophilia hemophilia hep hepatitis influenza protein stage "
      "strep type vit vitamin";
  constexpr std::string_view before_initials =
      "a an and by con de for from mit of or per por the to von with";
  if (earlier.empty() || has_match(after, species)) return false;
  if (has_word(lettered, lower(earlier))) return begins_with_letter(after);
  return is_capitalised(after) &&
         (is_digit(earlier.back()) || (begins_lower(earlier) && !earlier.ends_with('.') &&
                                       !has_word(before_initials, earlier)));
}

/// Takes the text on both sides of a full stop.
bool ends_between(std::string_view before, std::string_view after, StructureRules rules) {
  static const RE2 item_number{R"(^(?:[0-9]*|[A-Za-z])\)?$)"};
  // Words are shortened behind a consonant, and before their endings.
  static const RE2 whole_word{"(?:[aeiosy0-9%)]|er|ion|ing|ed|ain|ash|gh|ght|ent|mal|ol)$"};
  const std::string_view trimmed = trim_spaces(before);
  std::string_view word = nearest_word(trimmed);
  const auto earlier = nearest_word(trim_spaces(trimmed.substr(0, trimmed.size() - word.size())));
  word.remove_prefix(std::min(word.find_first_not_of("(["), word.size()));
  const std::string key = lower(word);
  const bool looks_new = is_capitalised(after), is_acronym = key != word && !has_lower(word);
  if (has_word(", ; : )", after.substr(0, 1)) || (earlier.empty() && has_match(word, item_number)))
    return false;
  if (trimmed.size() < before.size()) return true;
  if (looks_new && opens_sentence(after) && !has_word("Dr Mr Mrs Ms", word)) return true;
  if (has_word(titles_of_persons, key)) {  // "No MR.", but "Mr. Li" and "BY MR. LI"
    return (has_word("hr mr ms sr st", key) || lower(earlier) == "no") && !is_capitalised(word) &&
           !earlier.empty() && !has_word("by per por that", lower(earlier));
  }
  if (has_word(leading_abbreviations, key))
    return word.size() == 2 && is_acronym && begins_upper(after);
  if (count_characters(word) == 1 && begins_with_letter(word)) {  // "vitamin D.", but "by J. Li"
    if (rules >= StructureRules::third) return ends_after_letter(earlier, after);
    return looks_new && !earlier.empty() &&
           (is_digit(earlier.back()) || (count_characters(earlier) >= 5 && begins_lower(earlier)));
  }
  if (has_word(shortened_words, key) ||
      (word.size() >= 2 && word[word.size() - 2] == '.' && is_letter(word.back())))
    return !earlier.empty() && (looks_new || (is_acronym && begins_upper(after)));
  return !begins_lower(after) || std::ranges::any_of(first_word(after), is_upper) ||
         opens_sentence(after) || begins_lower(before) || is_acronym || has_match(word, whole_word);
}

/// Returns whether a sentence begins right behind the stop, as in "fever.Cough".
bool is_glued_stop(std::string_view item, std::size_t at) {
  static const RE2 web_address{R"([@_\\]|//|www)"};
  const auto left = nearest_word(item.substr(0, at), 60),
             right = first_word(item.substr(at + 1, 60));
  if (left.empty() || right.size() < 2) return false;
  return (is_capitalised(right) ||
          (is_lower(left.back()) && is_upper(right[0]) && is_upper(right[1]))) &&
         !has_match(left, web_address) && !has_match(right, web_address);
}

/// Full stops also part the names of an address, which mean little alone: "Lugo. Spain".
bool continues_address(std::string_view piece, std::string_view after) {
  static const RE2 plain_word{R"(\s[a-z]{4,}(?:[\s,]|$))"};
  return !begins_lower(last_word(trim_spaces(piece))) && !opens_sentence(after) &&
         !has_match(after.substr(0, after.find('.')), plain_word);
}

}  // namespace

bool ends_in_leading_abbreviation(std::string_view text) {
  const std::string word = lower(text.substr(text.find_last_of(" \t\r\n([") + 1));
  return has_word(leading_abbreviations, word) || has_word(titles_of_persons, word);
}

std::string_view sentence_by_both_sides(std::string_view item, StructureRules rules) {
  static const RE2 any_stop{R"([.!?][)\]"'”»]*|[\x{3002}\x{ff01}\x{ff1f}])"};
  static const RE2 address{
      R"(\b(?:C/|(?:Av|Avda|Avenida|Avenue|Calle|Ctra|Departamento|Hospital|Paseo|Plaza|Road|Rue|)"
      R"(Servicio|Street|Universidad)\b|[0-9]{5} [A-Z][a-z]))"};
  bool is_address = false;
  re2::StringPiece stop;
  for (std::size_t last = 0, end = 0;
       any_stop.Match({item.data(), item.size()}, end, item.size(), RE2::UNANCHORED, &stop, 1);) {
    const auto at = static_cast<std::size_t>(stop.data() - item.data());
    end = at + stop.size();
    const std::size_t gap = leading_spaces(item.substr(end));
    const std::string_view after = item.substr(end + gap, 400),
                           piece = item.substr(last, at - last);
    if (after.empty() || !is_visible_ascii(item[at])) return item.substr(0, end);
    if (gap == 0 && !is_glued_stop(item, at)) continue;
    last = end;
    is_address = is_address || has_match(piece, address);
    if (item[at] != '.' || (ends_between(item.substr(0, at), after, rules) &&
                            !(is_address && continues_address(piece, after))))
      return item.substr(0, end);
  }
  return item;
}

}  // namespace hippocrypt::notes
