// The vocabulary is that of ConText, of the i2b2 2010 and n2c2 2022 tasks, of SHAC and of THYME.

#include "clinical/annotations/attribute_meanings.hpp"

#include <fmt/format.h>
#include <re2/re2.h>

#include "base/kind_prefixes.hpp"
#include "base/text.hpp"
#include "base/utf8.hpp"
#include "task/notes/reading/option_help.hpp"
#include "task/notes/words.hpp"

namespace hippocrypt::notes {
namespace {

// All lists have their words as attribute_word leaves them, with a space on either side.

/// Releases up to 522d9b0 knew only these words, with any attribute.
constexpr std::string_view released_absent_words = " neg negated negation negative absent ";
constexpr std::string_view released_past_words = " past history historical previous ";

struct StatusWords {
  std::string_view meaning, words;
};

/// These words mean the same as a value of any attribute, and as the name of a binary one.
constexpr StatusWords status_words[] = {
    {"absent", released_absent_words},
    {"absent", " denied ruledout notpresent negatedexistence definitenegatedexistence negiert "},
    {"possible",
     " possible probable speculated speculation speculative uncertain uncertainty suspected "
     "hedge hedged hedging likely unlikely doubtful questionable possibleexistence "},
    {"conditional", " conditional "},
    {"hypothetical", " hypothetical future planned generic "},
    {"family", " family familymember familyhistory relative "},
    {"nonpatient", " associatedwithsomeoneelse someoneelse notpatient nonpatient otherperson "},
    {"past", released_past_words},
    {"past", " historyof historic former resolved "},
    {"present",
     " present affirmed affirmative positive pos certain confirmed definite actual factual "
     "asserted notnegated nonnegated current recent active ongoing patient self "},
};

struct StatusValues {
  std::string_view names, meaning, values;
};

constexpr std::string_view time_names = " temporality temporal time tense doctimerel ";
constexpr std::string_view certainty_names = " certainty factuality modality contextualmodality ";
constexpr std::string_view unstated_values = " unknown unspecified unmarked na ";

/// These values have their meaning only with one of the names.
constexpr StatusValues status_values[] = {
    {" status statustime ", "absent", " none never "},
    {" polarity ", "absent", " -1 "},
    {" polarity ", "present", " 1 "},
    {" experiencer subject ", "nonpatient", " other others donorother donorfamilymember "},
    {time_names, "past", " before "},
    {time_names, "hypothetical", " after "},
    {time_names, "present", " overlap beforeoverlap "},
    {certainty_names, "possible", " low medium moderate "},
    {certainty_names, "present", " high "},
    {" assertion experiencer subject ", "present", unstated_values},
    {time_names, "present", unstated_values},
    {certainty_names, "present", unstated_values},
    {" negation negated ", "present", " none "},
    {" present affirmed asserted ", "absent", " false no 0 "},
    {" certain confirmed ", "possible", " false no 0 "},
    {" current ", "past", " false no 0 "},
    {" patient ", "nonpatient", " false no 0 "},
};

constexpr std::string_view true_values = " true yes y 1 ", false_values = " false no n 0 ";
constexpr std::string_view verdict_names =
    " answer decision verdict review reviewstatus status state ";

/// The second rules add these, of negspaCy, EDS-NLP, Prodigy and MedCATtrainer.
constexpr StatusValues tool_values[] = {
    {" negex ", "absent", true_values},
    {" hypothesis ", "hypothetical", true_values},
    {" presence ", "absent", false_values},
    {verdict_names, "drop", " reject rejected ignore deleted incorrect "},
    {verdict_names, "present", " accept accepted approved correct "},
    {" accept accepted approved correct ", "drop", false_values},
    {" accept accepted approved correct valid validated presence ", "present", true_values},
    {" rejected deleted killed irrelevant ", "drop", true_values},
    {" rejected deleted killed irrelevant alternative negex hypothesis ", "present", false_values},
};

constexpr std::string_view neutral_names =
    " severity laterality side grade stage degree size location bodylocation site bodysite course "
    "route frequency dose dosage unit form duration action actor type subtype category class "
    "permanence contextualaspect statusemploy typeliving abbreviation cui code section ";

/// Returns the text in small letters, without spaces, '_' and '-' between words.
std::string attribute_word(std::string_view text) {
  std::string word;
  for (const char c : text) {
    const bool is_between = is_space(c) || c == '_' || c == '/' || (c == '-' && !word.empty());
    if (!is_between) word.push_back(to_lower(c));
  }
  return word;
}

/// Returns "negated" for "is_negated", and "statustime" for "StatusTimeVal".
std::string attribute_stem(std::string_view name) {
  std::string word = attribute_word(name);
  if (word.starts_with("is")) word.erase(0, 2);
  if (word.ends_with("val")) word.resize(word.size() - 3);
  return word;
}

std::optional<AttributeMeaning> parse_meaning(std::string_view words) {
  if (words == "present") return AttributeMeaning{};
  if (words == "ignore") return AttributeMeaning{.is_neutral = true};
  if (words == "drop") return AttributeMeaning{.drops = true};
  AttributeMeaning meaning;
  while (!words.empty()) {
    const auto found = std::ranges::find(assertion_names, cut_at(words, '+'));
    if (found == assertion_names.end()) return {};
    meaning.prefixes |= 1U << (found - assertion_names.begin());
  }
  return meaning.prefixes != 0 ? std::optional{meaning} : std::nullopt;
}

std::optional<AttributeMeaning> meaning_of_word(std::string_view word) {
  for (const StatusWords& row : status_words) {
    if (has_word(row.words, word)) return parse_meaning(row.meaning);
  }
  return {};
}

std::optional<AttributeMeaning> known_meaning(const std::string& name, const std::string& value) {
  for (const StatusValues& row : status_values) {
    if (has_word(row.names, name) && has_word(row.values, value)) return parse_meaning(row.meaning);
  }
  const bool is_neutral = has_word(neutral_names, name);
  const auto of_value = meaning_of_word(value);
  // A file may well say "Type T1 negated" or "Category T1 family".
  if (of_value && (of_value->prefixes != 0 || !is_neutral)) return of_value;
  if (is_neutral) return AttributeMeaning{.is_neutral = true};
  const auto of_name = meaning_of_word(name);
  if (value.empty() || has_word(true_values, value)) return of_name;
  if (of_name && of_name->prefixes != 0 && has_word(false_values, value)) return AttributeMeaning{};
  return {};
}

}  // namespace

std::string_view released_prefix(std::span<const MentionAttribute> attributes) {
  std::string_view prefix;
  for (const MentionAttribute& attribute : attributes) {
    const std::string word = lower(attribute.value.empty() ? attribute.name : attribute.value);
    if (attribute.is_of_event) continue;
    if (has_word(released_absent_words, word)) prefix = "absent_";
    if (has_word(released_past_words, word)) prefix = "past_";
  }
  return prefix;
}

bool is_status_of_event(std::string_view name) { return attribute_stem(name) == "statustime"; }

Status AttributeMeanings::add(std::string_view mapping) {
  const std::size_t equals = mapping.rfind('=');
  std::string_view value = mapping.substr(0, equals);
  const std::string name = attribute_word(cut_at(value, ':'));
  const auto meaning = parse_meaning(attribute_word(mapping.substr(equals + 1)));
  if (equals == std::string_view::npos || name.empty() || !meaning) {
    return Error{Errc::invalid_config,
                 fmt::format("the attribute's mapping '{}' cannot be read; {}", shown(mapping),
                             how_to_map("NAME:VALUE"))};
  }
  mapped_[{name, attribute_word(value)}] = *meaning;
  return {};
}

std::optional<AttributeMeaning> AttributeMeanings::of(const MentionAttribute& attribute) const {
  const std::string name = attribute_word(attribute.name), value = attribute_word(attribute.value);
  if (const auto exact = mapped_.find({name, value}); exact != mapped_.end()) return exact->second;
  if (const auto any = mapped_.find({name, ""}); any != mapped_.end()) {
    return has_word(false_values, value) && !any->second.is_neutral ? AttributeMeaning{}
                                                                    : any->second;
  }
  const std::string stem = attribute_stem(name);
  for (const StatusValues& row : tool_values) {
    if (has_word(row.names, stem) && has_word(row.values, value)) return parse_meaning(row.meaning);
  }
  return known_meaning(stem, value);
}

bool AttributeMeanings::is_attribute(std::string_view name) const {
  const std::string word = attribute_word(name), stem = attribute_stem(name);
  const auto mapped = mapped_.lower_bound({word, ""});
  if (mapped != mapped_.end() && mapped->first.first == word) return true;
  if (stem == "pos" || stem == "time" || stem == "subject" || stem == "patient") return false;
  const auto has_name = [&stem](const StatusValues& row) { return has_word(row.names, stem); };
  static const RE2 root{"^neg|negat|negex|assert|certain|polarity|experiencer|reject|accept"};
  const bool is_new = std::ranges::any_of(tool_values, has_name) || RE2::PartialMatch(stem, root);
  return (is_new && !has_first_rules_) || meaning_of_word(stem) ||
         std::ranges::any_of(status_values, has_name);
}

bool AttributeMeanings::qualifies(const std::string& word) const {
  // As kinds, these are more often a drug's name and a date.
  if (has_word("generic relative", lower(word)) && !mapped_.contains({lower(word), ""}))
    return false;
  return !has_first_rules_ && word.size() > 1 &&
         of({word}).value_or(AttributeMeaning{}).prefixes != 0;
}

Status AttributeMeanings::refuse_cues(const Marks& marks) const {
  static const RE2 cue{"(?i)(^|_)neg($|[^a-z]|ex|cue)|negat(e|ion|or)|denie|speculat|uncertain"};
  std::set<std::string> names = marks.relations;
  names.insert(marks.groups.begin(), marks.groups.end());
  if (marks.questions.contains("accept")) names.insert(marks.labels.begin(), marks.labels.end());
  for (const Mark& m : marks.mentions)
    if (!marks.relations.empty() && RE2::PartialMatch(m.kind, cue)) names.insert(m.kind);
  const auto name = std::ranges::find_if(names, [this](const std::string& word) {
    return of({word}) ? qualifies(word) : RE2::PartialMatch(word, cue);
  });
  if (has_first_rules_ || name == names.end()) return {};
  return Error{Errc::unsupported,
               fmt::format("the relation, cue, group or choice '{}' may negate a fact; make it an "
                           "attribute of that span, or pass over it with {}",
                           shown(*name), how_to_set("attributes", shown(*name) + "=ignore"))};
}

std::size_t AttributeMeanings::attach_qualifiers(std::vector<Mark>& mentions) const {
  std::map<std::pair<std::size_t, std::size_t>, std::vector<Mark*>> places;
  for (Mark& m : mentions) places[{m.pieces.front().begin, m.pieces.back().end}].push_back(&m);
  for (auto& [place, all] : places) {
    if (all.size() < 2 || all.size() > max_mention_parts) continue;
    const auto facts =
        std::partition(all.begin(), all.end(), [this](auto* m) { return qualifies(m->kind); });
    for (Mark* qualifier : std::span{all.begin(), facts}) {
      for (Mark* fact : std::span{facts, all.end()}) fact->attributes.push_back({qualifier->kind});
      if (facts != all.end()) qualifier->pieces.clear();
    }
  }
  return std::erase_if(mentions, [](const Mark& m) { return m.pieces.empty(); });
}

std::string AttributeMeanings::how_to_map(std::string_view attribute) {
  return fmt::format(
      "say what it means with {}; the meanings are present, absent, possible, conditional, "
      "hypothetical, family, nonpatient, past, several of them joined by '+', ignore (the "
      "attribute) and drop (the mention)",
      how_to_set("attributes", fmt::format("{}=MEANING", attribute)));
}

}  // namespace hippocrypt::notes
