#include "clinical/deidentify/repaired_text.hpp"

#include <re2/re2.h>

#include <algorithm>

#include "base/text.hpp"
#include "task/notes/note_lines.hpp"
#include "task/notes/pattern_places.hpp"

namespace hippocrypt::privacy {
namespace {

enum class Repair : std::uint8_t { none, remove, to_blank, blank_before, to_dash, dash_before };

void join_lines(std::string_view text, std::vector<Repair>& repairs) {
  const auto offset = [text](const char* at) { return at - text.data(); };
  const std::vector<notes::NoteLine> lines = notes::note_lines(text, notes::StructureRules::first);
  for (std::size_t i = 1; i < lines.size(); ++i) {
    const std::string_view last = lines[i - 1].text, next = lines[i].text;
    const bool is_divided = lines[i].paragraph == lines[i - 1].paragraph && last.size() > 1 &&
                            (last.ends_with('-') || last.ends_with('/')) &&
                            is_alnum(last[last.size() - 2]) && is_alnum(next.front());
    if (!is_divided && !lines[i].continues) continue;
    const auto gap = repairs.begin() + offset(last.data()) + std::ssize(last);
    std::fill(gap, repairs.begin() + offset(next.data()), Repair::remove);
    if (!is_divided) *gap = Repair::to_blank;
    if (is_divided && last.ends_with('-') && is_lower(next.front())) *(gap - 1) = Repair::remove;
  }
}

void separate_words(std::string_view text, std::vector<Repair>& repairs) {
  static const RE2 joined{R"((\d{1,4}[-/.]\d{1,3}[-/.]\d{1,4})|\b[a-z]{2,20}([A-Z][a-z]{2}))",
                          RE2::Latin1};
  re2::StringPiece parts[3];
  for (std::size_t at = 0;
       joined.Match({text.data(), text.size()}, at, text.size(), RE2::UNANCHORED, parts, 3);) {
    const bool is_number = !parts[1].empty();
    const auto begin = static_cast<std::size_t>(parts[is_number ? 1 : 2].data() - text.data());
    at = begin + parts[is_number ? 1 : 2].size();
    // A single letter belongs to a code or a version, as in v1.2.10.
    if (begin > 1 && is_letter(text[begin - 1]) && is_letter(text[begin - 2]))
      repairs[begin] = Repair::blank_before;
    if (is_number && at + 1 < text.size() && is_letter(text[at]) && is_letter(text[at + 1]))
      repairs[at] = Repair::blank_before;
  }
}

/// The names of files have underscores in place of blanks, and may have dates without dashes.
void free_dates_of_files(std::string_view text, std::vector<Repair>& repairs) {
  static const RE2 date{R"((?:19|20)\d\d(?:[01]\d[0-3]\d|_\d\d?_\d\d?)|\d\d?_\d\d?_(?:19|20)\d\d|)"
                        R"(\d{1,4}[-.](?:\d\d?|[A-Z][a-z]{2})[-.]\d{1,4})",
                        RE2::Latin1};
  for (const auto [begin, end] : notes::matched_places(text, date)) {
    const char before = begin > 0 ? text[begin - 1] : ' ',
               after = end < text.size() ? text[end] : ' ';
    if (before != '_' && after != '_') continue;
    if (before == '_') repairs[begin - 1] = Repair::to_blank;
    if (after == '_') repairs[end] = Repair::to_blank;
    for (std::size_t at = begin; at < end; ++at) {
      if (text[at] == '_') repairs[at] = Repair::to_dash;
    }
    if (std::ranges::all_of(text.substr(begin, end - begin), is_digit))
      repairs[begin + 4] = repairs[begin + 6] = Repair::dash_before;
  }
}

}  // namespace

NormalizedText repaired_text(std::string_view normalized) {
  std::vector<Repair> repairs(normalized.size());
  separate_words(normalized, repairs);
  free_dates_of_files(normalized, repairs);
  join_lines(normalized, repairs);
  NormalizedText out;
  for (std::uint32_t at = 0; at < normalized.size(); ++at) {
    if (repairs[at] == Repair::to_blank || repairs[at] == Repair::blank_before) out.text += ' ';
    if (repairs[at] == Repair::to_dash || repairs[at] == Repair::dash_before) out.text += '-';
    if (repairs[at] == Repair::none || repairs[at] == Repair::dash_before ||
        repairs[at] == Repair::blank_before)
      out.text += normalized[at];
    out.source.resize(out.text.size(), at);
  }
  out.source.push_back(static_cast<std::uint32_t>(normalized.size()));
  return out;
}

}  // namespace hippocrypt::privacy
