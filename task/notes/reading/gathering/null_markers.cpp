#include "task/notes/reading/gathering/null_markers.hpp"

#include <algorithm>

#include "base/text.hpp"
#include "task/notes/reading/fields.hpp"
#include "task/notes/reading/gathering/gathered_notes.hpp"
#include "task/notes/words.hpp"

namespace hippocrypt::notes {
namespace {

constexpr Finding null_marker_finding{"null_markers", "null markers read as empty values", false,
                                      true};

constexpr std::string_view markers_of_parts[] = {"NULL",   "\\N",    "(null)",  "[NULL]",
                                                 "<null>", "#N/A",   "<NA>",    "nan",
                                                 "NaN",    "#NULL!", "#VALUE!", "#REF!"};
// These two lists hold whatever the case.
constexpr std::string_view markers_of_texts[] = {"null", "(null)", "[null]", "<null>",
                                                 "na",   "n/a",    "#n/a",   "#na",
                                                 "none", "nan",    "nil",    "undefined"};
constexpr std::string_view markers_of_ids[] = {
    "unknown", "unk", "missing", "(blank)", "n.a.", "unbekannt", "-", "--", "?", ".", "#name?"};

}  // namespace

bool is_null_marker(std::string_view value, ValueKind kind) {
  constexpr std::size_t longest = 9;
  value = without_outer_spaces(value);
  if (value.empty() || value.size() > longest || is_digit(value.back())) return false;
  if (is_among(markers_of_parts, value)) return true;
  if (kind == ValueKind::part || value == "Na" || value == "Nan") return false;  // two given names
  const std::string word = lower(value);
  return is_among(markers_of_texts, word) ||
         (kind == ValueKind::id && is_among(markers_of_ids, word));
}

void NullMarkers::clear(std::string& value, ValueKind kind) {
  constexpr std::size_t most_spellings = 12;
  if (!is_null_marker(value, kind)) return;
  ++count_;
  const std::string_view spelling = without_outer_spaces(value);
  if (spellings_.size() < most_spellings && !std::ranges::contains(spellings_, spelling))
    spellings_.emplace_back(spelling);
  value.clear();
}

void NullMarkers::add_to(NoteFileReport& report) const {
  if (count_ == 0) return;
  report.count(null_marker_finding, count_);
  report.remarks.push_back("the null markers are " + list_names(spellings_));
}

}  // namespace hippocrypt::notes
