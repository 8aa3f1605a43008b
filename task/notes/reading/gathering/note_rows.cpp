#include "task/notes/reading/gathering/note_rows.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <ranges>
#include <span>
#include <tuple>

#include "base/characters.hpp"
#include "base/parse.hpp"
#include "base/text.hpp"
#include "task/notes/reading/markup.hpp"
#include "task/notes/reading/option_help.hpp"
#include "task/notes/reading/patient_id.hpp"

namespace hippocrypt::notes {
namespace {

constexpr Finding joined_notes_finding{"joined_notes", "notes joined from several rows", false,
                                       true};
constexpr Finding row_gap_finding{"line_gaps", "joined notes whose line numbers have a gap", true};

/// A longer row is a piece of a paragraph, and no line of text.
constexpr std::size_t longest_text_line = 249;

/// Returns whether a database column may have this width: 255, 1950, 4000, 4096.
bool is_column_width(std::size_t length) {
  return length > longest_text_line &&
         (length % 50 == 0 || length == 254 || std::has_single_bit(length) ||
          std::has_single_bit(length + 1));
}

/// Returns whether all rows but the last have one length, which three rows or more can show.
bool have_one_width(std::span<const std::string_view> rows) {
  constexpr std::size_t narrowest = 20;
  const std::size_t width = count_characters(rows.front());
  return rows.size() > 2 && width >= narrowest && count_characters(rows.back()) <= width &&
         std::all_of(rows.begin(), rows.end() - 1,
                     [width](std::string_view row) { return count_characters(row) == width; });
}

/// Returns what the export has dropped between two rows of plain text.
std::string_view between_rows(std::string_view before, std::string_view after) {
  if (before.empty() || after.empty()) return "\n";
  if (is_space(before.back()) || is_space(after.front())) return "";
  if (is_column_width(before.size()) || is_column_width(count_characters(before))) return "";
  if (std::string_view{".,;:)"}.find(after.front()) != std::string_view::npos) return "";
  return is_lower(after.front()) || before.size() > longest_text_line ? " " : "\n";
}

std::string text_of_rows(std::span<const std::string_view> rows) {
  std::string text;
  for (const std::string_view row : rows) text += row;
  if (have_one_width(rows)) return text;
  const Markup markup = find_markup(text);
  text = rows.front();
  for (std::size_t i = 1; i < rows.size(); ++i) {
    if (markup == Markup::none) {
      text += between_rows(rows[i - 1], rows[i]);
    } else if (text.ends_with("\\par") && !rows[i].empty() && is_upper(rows[i].front())) {
      text += '\n';  // RTF that was stored line by line needs the end of its control word
    }
    text += rows[i];
  }
  return text;
}

/// Returns the positions of the rows, ordered by note ID, patient and number.
std::vector<std::uint32_t> rows_by_note(const GatheredNotes& gathered) {
  const std::vector<Note>& notes = gathered.notes;
  std::vector<std::pair<std::size_t, std::uint32_t>> keys;
  for (std::uint32_t i = 0; i < notes.size(); ++i) {
    if (!gathered.origins[i].is_row || notes[i].note_id.empty()) continue;
    keys.emplace_back(std::hash<std::string>{}(notes[i].note_id), i);
  }
  const auto order = [&](const std::uint32_t& i) {
    return std::tie(notes[i].note_id, notes[i].patient_id, gathered.origins[i].number, i);
  };
  std::ranges::sort(keys, [&](const auto& a, const auto& b) {
    return a.first != b.first ? a.first < b.first : order(a.second) < order(b.second);
  });
  return keys | std::views::values | std::ranges::to<std::vector>();
}

/// Divides the rows wherever the `id` of their notes changes.
std::vector<std::span<const std::uint32_t>> rows_with_same(std::string Note::*id,
                                                           std::span<const std::uint32_t> rows,
                                                           const GatheredNotes& gathered) {
  const auto is_same = [&](auto a, auto b) {
    return gathered.notes[a].*id == gathered.notes[b].*id;
  };
  return {std::from_range, rows | std::views::chunk_by(is_same)};
}

class RowJoiner {
 public:
  RowJoiner(GatheredNotes& gathered, NoteFileReport& report)
      : gathered_{gathered}, report_{report}, is_joined_(gathered.notes.size()) {}

  /// Takes the rows with one note ID. Several patients may each have a note with this ID.
  Status join_id(std::span<const std::uint32_t> rows);
  bool is_joined(std::size_t row) const { return is_joined_[row]; }

 private:
  std::uint32_t number(std::uint32_t row) const { return gathered_.origins[row].number; }
  Status check_patients(std::span<const std::span<const std::uint32_t>> notes) const;
  Status check_neighbours(std::uint32_t before, std::uint32_t row) const;
  Status join_note(std::span<const std::uint32_t> rows);

  GatheredNotes& gathered_;
  NoteFileReport& report_;
  std::vector<bool> is_joined_;  // into another row
};

Status RowJoiner::join_id(std::span<const std::uint32_t> rows) {
  const auto notes = rows_with_same(&Note::patient_id, rows, gathered_);
  HIPPOCRYPT_TRY_VOID(check_patients(notes));
  for (const auto note : notes) {
    if (note.size() > 1) HIPPOCRYPT_TRY_VOID(join_note(note));
  }
  return {};
}

/// Refuses rows that begin where those of another patient end, because they continue that note.
Status RowJoiner::check_patients(std::span<const std::span<const std::uint32_t>> notes) const {
  const auto last_number = [this](const auto& note) { return number(note.back()); };
  const std::uint32_t earliest_end = std::ranges::min(notes, {}, last_number).back();
  for (const auto note : notes) {
    const std::uint32_t start = number(note.front());
    if (start == no_number || start < 2 || start <= number(earliest_end)) continue;
    return gathered_.at(
        note.front(),
        {Errc::mismatch,
         fmt::format("the row continues the note in {}, but does not name the same patient; "
                     "correct the export, or read each row as a note with {}",
                     gathered_.place(earliest_end, note.front()), how_to_set("line", "none"))});
  }
  return {};
}

Status RowJoiner::check_neighbours(std::uint32_t before, std::uint32_t row) const {
  const auto refuse = [&](Errc code, std::string_view cause, const std::string& remedy) {
    return gathered_.at(row, {code, fmt::format("this row and the one in {} belong to one note, "
                                                "but {}; {}",
                                                gathered_.place(before, row), cause, remedy)});
  };
  const bool is_equal = gathered_.notes[before].text == gathered_.notes[row].text;
  if (number(row) == no_number && !(is_equal && number(before) == no_number)) {
    return refuse(Errc::malformed, "its line number is no whole number",
                  "name the field that numbers the rows with " + how_to_set("line", "NAME"));
  }
  if (number(row) == number(before) && !is_equal) {
    return refuse(Errc::malformed, "have one line number and different texts",
                  "if they are versions of the note, export only the last, or name a field that "
                  "tells them apart, such as NOTE_CSN_ID, with " +
                      how_to_set("note", "NAME"));
  }
  return {};
}

Status RowJoiner::join_note(std::span<const std::uint32_t> rows) {
  std::vector<std::string_view> texts;
  GivenSplit split = GivenSplit::none;
  bool has_gap = number(rows.front()) > 1;
  for (std::size_t i = 0; i < rows.size(); ++i) {
    const GivenSplit given = gathered_.origins[rows[i]].split;
    if (split == GivenSplit::none) split = given;
    if (given != GivenSplit::none && given != split) {
      return gathered_.at(rows[i], {Errc::mismatch,
                                    "the rows of this note are in different splits; all notes of a "
                                    "patient must be in one split"});
    }
    if (i > 0) HIPPOCRYPT_TRY_VOID(check_neighbours(rows[i - 1], rows[i]));
    is_joined_[rows[i]] = true;
    const std::uint32_t step = i == 0 ? 1 : number(rows[i]) - number(rows[i - 1]);
    has_gap |= step > 1;
    if (step > 0) texts.emplace_back(gathered_.notes[rows[i]].text);
  }
  report_.repeated += rows.size() - texts.size();
  std::string text{texts.front()};
  if (texts.size() > 1) {
    text = std::string{without_outer_spaces(text_of_rows(texts))};
    report_.count(joined_notes_finding);
    if (has_gap) report_.count(row_gap_finding);
  }
  for (const std::uint32_t row : rows) std::string{}.swap(gathered_.notes[row].text);
  const std::uint32_t first = std::ranges::min(rows);
  gathered_.notes[first].text = std::move(text);
  gathered_.origins[first].split = split;
  is_joined_[first] = false;
  return {};
}

}  // namespace

std::uint32_t read_row_number(std::string_view value) {
  return parse_number<std::uint32_t>(plain_id(without_outer_spaces(value))).value_or(no_number);
}

Status join_rows(GatheredNotes& gathered, NoteFileReport& report) {
  const std::vector<std::uint32_t> rows = rows_by_note(gathered);
  RowJoiner joiner{gathered, report};
  for (const auto of_id : rows_with_same(&Note::note_id, rows, gathered)) {
    if (of_id.size() > 1) HIPPOCRYPT_TRY_VOID(joiner.join_id(of_id));
  }
  if (gathered.filter([&](std::size_t i) { return !joiner.is_joined(i); }) > 0 &&
      report.count_of(joined_notes_finding.key) > 0) {
    report.remarks.emplace_back(
        "rows are joined as they are where they meet at a blank, fill their column or hold markup; "
        "otherwise a space or a line break is put between them");
  }
  return {};
}

}  // namespace hippocrypt::notes
