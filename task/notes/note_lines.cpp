#include "task/notes/note_lines.hpp"

#include <re2/re2.h>

#include <algorithm>
#include <array>
#include <span>

#include "base/characters.hpp"
#include "base/text.hpp"
#include "task/notes/sentence_marks.hpp"
#include "task/notes/words.hpp"

namespace hippocrypt::notes {

std::string_view behind_marker(std::string_view line) {
  static const RE2 marker{
      R"((?:[-*•·▪●○◦–]|[0-9]{1,2}[.)])(\pL)|)"
      R"((?:[-*•·▪●○◦–]|#+|[0-9]{1,2}\.|\(?(?:[0-9]{1,2}|[a-z])\))[ \t\x{a0}]+(.))"};
  re2::StringPiece parts[3];
  if (!marker.Match({line.data(), line.size()}, 0, line.size(), RE2::ANCHOR_START, parts, 3))
    return line;
  return line.substr(parts[0].size() - parts[1].size() - parts[2].size());
}

bool begins_with_box(std::string_view line) {
  static const RE2 box{R"(^(?:\[[ xX]?\]|\([-+ ]\)|[☐☑☒]))"};
  return RE2::PartialMatch({line.data(), line.size()}, box);
}

namespace {

std::vector<NoteLine> split_lines(std::string_view note) {
  const auto is_break = [](char c) { return c == '\r' || c == '\n'; };
  std::vector<NoteLine> lines;
  for (std::size_t paragraph = 0; !note.empty();) {
    const std::string_view whole{note.begin(), std::ranges::find_if(note, is_break)},
        text = trim_spaces(whole);
    // Files that were converted twice end their lines with CR CR LF.
    const std::size_t feed = note.substr(0, whole.size() + 3).find_first_not_of('\r', whole.size());
    const bool has_feed = feed != note.npos && note[feed] == '\n';
    note.remove_prefix(std::min(note.size(), (has_feed ? feed : whole.size()) + 1));
    const bool is_rule = text.size() >= 3 && text.find_first_not_of("-=_*~+| ") == text.npos;
    if (is_rule && !lines.empty() && lines.back().paragraph == paragraph)
      lines.back().is_underlined = true;
    if (is_rule || text.empty()) {
      ++paragraph;
    } else {
      const std::size_t indent = count_characters(whole.substr(0, leading_spaces(whole)));
      lines.push_back({text, behind_marker(text), indent, paragraph});
    }
  }
  return lines;
}

std::size_t width_of(const NoteLine& line) { return line.indent + count_characters(line.text); }

bool ends_with_any(const NoteLine& line, std::string_view marks) {
  return marks.find(line.text.back()) != marks.npos;
}

/// Returns whether no item can end as this line does.
bool ends_open(std::string_view line) {
  constexpr std::string_view linking_words =
      "a an and any as at by for from of or than that the to with without con de del el en la las "
      "los ni o para por que sin un una y das der die für mit oder ohne und von avec des du et le "
      "les ou pour sans une";
  const std::string_view word = last_word(line), stem = word.substr(0, word.size() - 1);
  if (word.ends_with(',') || word.ends_with('(')) return true;
  if (word.ends_with('-')) return !stem.empty() && is_letter(stem.back());
  if (word.ends_with('.')) return is_abbreviation(stem);
  return word != line &&
         has_word(linking_words, word.size() == 1 ? std::string{word} : lower(word));
}

/// Says how a line lies within the note's width.
struct LineFit {
  bool is_full = false;   ///< The next line's first word would not have fitted.
  bool is_prose = false;  ///< It is full, and so are the next lines, until a sentence ends.
};

std::vector<LineFit> fits_of(std::span<const NoteLine> lines) {
  constexpr std::size_t least_width = 20;
  const auto is_followed = [&](std::size_t i) {
    return i + 1 < lines.size() && lines[i].paragraph == lines[i + 1].paragraph;
  };
  std::size_t width = 0;
  for (std::size_t i = 0; i < lines.size(); ++i) {
    if (is_followed(i)) width = std::max({width, width_of(lines[i]), width_of(lines[i + 1])});
  }
  std::vector<LineFit> fits(lines.size());
  for (std::size_t i = lines.size(); width >= least_width && i-- > 0;) {
    if (!is_followed(i)) continue;
    const NoteLine& next = lines[i + 1];
    fits[i].is_full = width_of(lines[i]) + 1 + count_characters(first_word(next.text)) > width;
    fits[i].is_prose = fits[i].is_full && (fits[i + 1].is_prose || has_stop(next.body));
  }
  return fits;
}

/// Returns whether several breaks are in the middle of sentences, all at one width.
bool has_fixed_width(std::span<const NoteLine> lines, std::span<const LineFit> fits) {
  std::size_t wrapped = 0;
  for (std::size_t i = 0; i < lines.size(); ++i) {
    if (fits[i].is_prose && !ends_with_any(lines[i], ".:") && !lines[i + 1].has_marker() &&
        !is_capitalised(lines[i + 1].text))
      ++wrapped;
  }
  return wrapped >= 3;
}

/// In wrapped prose, a number or a dash may begin a line by chance.
void drop_lone_markers(std::span<NoteLine> lines, std::span<const LineFit> fits) {
  std::vector<std::size_t> markers(lines.back().paragraph + 1);
  for (const NoteLine& line : lines) markers[line.paragraph] += line.has_marker() ? 1U : 0U;
  for (std::size_t i = 1; i < lines.size(); ++i) {
    if (markers[lines[i].paragraph] == 1 && fits[i - 1].is_prose &&
        !ends_with_any(lines[i - 1], ".:"))
      lines[i].body = lines[i].text;
  }
}

/// Returns whether `next` continues the item that reaches from `first` to `last`. The widths were
/// chosen on development splits.
bool continues_item(const NoteLine& first, const NoteLine& last, const NoteLine& next, LineFit fit,
                    bool is_fixed, StructureRules rules) {
  if (last.paragraph != next.paragraph || next.has_marker()) return false;
  if (rules != StructureRules::first && begins_with_box(next.text)) return false;
  const bool is_regular = fit.is_prose && is_fixed, looks_new = is_capitalised(next.text);
  const bool is_ended = last.text.ends_with('.');
  const bool turns_lower = begins_lower(next.text) && begins_upper(first.body) && !is_ended;
  if (!leading_label(next.text, rules).empty() && !turns_lower && (!is_regular || is_ended))
    return false;
  if (ends_open(last.text)) return true;
  if (last.text.ends_with(':') || (ends_with_any(last, ";)") && looks_new)) return is_regular;
  const std::array hanging{next.indent > first.indent, fit.is_full, !looks_new};
  if (first.has_marker() && std::ranges::count(hanging, true) >= 2) return true;
  const std::size_t width = width_of(last);
  if (turns_lower && width >= (fit.is_full ? 40U : 50U)) return true;
  return is_regular || (fit.is_prose && width >= (looks_new ? 50U : 25U));
}

}  // namespace

std::vector<NoteLine> note_lines(std::string_view note, StructureRules rules) {
  std::vector<NoteLine> lines = split_lines(note);
  const std::vector<LineFit> fits = fits_of(lines);
  const bool is_fixed = has_fixed_width(lines, fits);
  if (is_fixed) drop_lone_markers(lines, fits);
  for (std::size_t i = 1, first = 0; i < lines.size(); ++i) {
    lines[i].continues =
        continues_item(lines[first], lines[i - 1], lines[i], fits[i - 1], is_fixed, rules);
    if (!lines[i].continues) first = i;
  }
  return lines;
}

}  // namespace hippocrypt::notes
