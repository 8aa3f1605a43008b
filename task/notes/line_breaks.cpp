#include "task/notes/line_breaks.hpp"

#include <algorithm>
#include <span>

#include "base/text.hpp"
#include "task/notes/note_lines.hpp"
#include "task/notes/pattern_places.hpp"
#include "task/notes/sentence_marks.hpp"

namespace hippocrypt::notes {
namespace {

/// Spaces also follow full stops and align cells. They therefore count only before what looks like
/// a new item, and in a note that has bullets, gaps of even widths, or hardly any other gaps.
void break_at_gaps(std::string& note) {
  static const RE2 spaces{"  +"};
  std::vector<std::size_t> breaks;
  std::size_t bullets = 0, weight = 0, others = 0;
  bool is_even = true;
  for (const TextPlace gap : matched_places(note, spaces)) {
    if (gap.begin == 0 || gap.end == note.size()) continue;
    const std::string_view rest = std::string_view{note}.substr(gap.end, 100);
    const bool is_ended = std::string_view{".!?:"}.find(note[gap.begin - 1]) != rest.npos;
    const bool is_listed = behind_marker(rest).size() < rest.size() || begins_with_box(rest);
    const bool is_clear =
        is_listed || (begins_upper(rest) && !leading_label(rest, StructureRules::second).empty());
    if (is_clear || (!is_ended && is_capitalised(rest))) {
      breaks.push_back(gap.end - 1);
      if (!is_ended) weight += is_clear ? 2 : 1;
    } else if (!is_ended) {
      ++others;
    }
    if (is_listed && !is_digit(rest[0]) && !is_lower(rest[0])) ++bullets;
    is_even &= (gap.end - gap.begin) % 2 == 0;
  }
  if (bullets < 2 && (weight < 2 || (!is_even && weight < 10 * others))) return;
  for (const std::size_t at : breaks) note[at] = '\n';
}

/// Text recognition may end each line with a full stop, as in "no evidence of. carcinoma".
void break_at_stops(std::string& note, std::span<const TextPlace> strays) {
  static const RE2 wrapping{R"(\. [a-z])"}, ending{R"([!-\-/-~]{3}\. )"};
  for (const TextPlace stop : strays) note[stop.end - 2] = ' ';
  for (const TextPlace stop : matched_places(note, wrapping)) note[stop.begin] = ' ';
  for (const TextPlace stop : matched_places(note, ending)) note[stop.end - 1] = '\n';
}

}  // namespace

std::string with_plain_breaks(std::string_view note, StructureRules rules) {
  static const RE2 other{R"((?:[\v\f\x{85}\x{2028}\x{2029}¶]|\\\.br\\|<[bB][rR] ?/?>|)"
                         R"(_x000[AD]_(?:_x000A_)?)(?:\r?\n)?)"};
  static const RE2 escaped{R"((?:\\r)?\\n)"};
  static const RE2 stray{R"((?:,|\b(?:and|of|or|the|with|AND|OF|THE|WITH))\. )"};
  std::string plain{note};
  if (rules == StructureRules::first) return plain;
  // A form that may also mean something else counts only in a note that has no clearer one.
  for (const RE2* form : {&other, &escaped}) {
    for (const auto [begin, end] : matched_places(plain, *form))
      plain.replace(begin, end - begin, end - begin, ' ')[end - 1] = '\n';
    const std::string_view text = trim_spaces(plain);
    if (text.find('\n') != text.npos || text.find('\r') != text.npos) return plain;
  }
  const std::vector<TextPlace> strays = matched_places(plain, stray);
  strays.size() < 2 ? break_at_gaps(plain) : break_at_stops(plain, strays);
  return plain;
}

}  // namespace hippocrypt::notes
