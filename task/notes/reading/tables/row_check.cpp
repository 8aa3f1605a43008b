#include "task/notes/reading/tables/row_check.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <ranges>
#include <span>
#include <utility>
#include <vector>

#include "base/text.hpp"
#include "base/trim.hpp"
#include "task/notes/note_line.hpp"
#include "task/notes/reading/option_help.hpp"
#include "task/notes/reading/patient_id.hpp"

namespace hippocrypt::notes {
namespace {

constexpr Finding quotes_kept_as_text{"quotes_as_text", "rows whose quotes were kept as text",
                                      false, true};

bool cell_has_digit(std::string_view cell) { return std::ranges::any_of(cell, is_digit); }
bool is_whole_number_cell(std::string_view cell) {
  return !cell.empty() && std::ranges::all_of(cell, is_digit);
}

/// Returns an ID with one 'a' for each run of letters and without digits and spaces: "a-" of
/// "PT-17".
std::string id_frame(std::string_view id) {
  std::string frame;
  for (const char c : plain_id(id)) {
    if (is_digit(c) || c == ' ' || (is_letter(c) && frame.ends_with('a'))) continue;
    frame.push_back(is_letter(c) ? 'a' : c);
  }
  return frame;
}

/// Returns whether two cells could be IDs of one system.
bool have_one_id_form(std::string_view a, std::string_view b) {
  if (a.empty() || b.empty() || std::max(a.size(), b.size()) > max_name_bytes) return false;
  if (is_whole_number_cell(a) && is_whole_number_cell(b)) return true;
  const bool has_same_words = std::ranges::count(a, ' ') == std::ranges::count(b, ' ');
  if (cell_has_digit(a) != cell_has_digit(b)) return false;
  if (!cell_has_digit(a)) return has_same_words;
  constexpr std::size_t prefix = 3;
  const bool is_short = std::max(a.size(), b.size()) <= std::min(a.size(), b.size()) + prefix;
  return (id_frame(a) == id_frame(b) && (has_same_words || is_short)) ||
         (has_same_words && (a.size() == b.size() || a.substr(0, prefix) == b.substr(0, prefix)));
}

/// Returns whether a cell is a code of letters and digits like `id`, which by chance has no digit.
bool is_code_like(std::string_view cell, std::string_view id) {
  constexpr std::size_t shortest = 4, prefix = 3;
  const auto has_one_class = [](char a, char b) { return a == b || (is_alnum(a) && is_alnum(b)); };
  if (id.size() < shortest || !std::ranges::equal(cell, id, has_one_class)) return false;
  if (cell.substr(0, prefix) == id.substr(0, prefix) || !std::ranges::all_of(id, is_alnum))
    return true;
  // In "P0017", only digits follow the prefix.
  if (std::none_of(std::ranges::find_if(id, is_digit), id.end(), is_letter)) return false;
  return std::ranges::any_of(cell.substr(1), is_upper) ||
         cell.find_first_not_of("abcdef") == cell.npos;
}

bool says_no_patient(std::string_view id) {
  return id.empty() || is_null_marker(id, ValueKind::id);
}

bool begins_with_space(std::span<const std::string> cells, std::size_t place) {
  return place < cells.size() && cells[place].starts_with(' ');
}

/// Returns whether a line has numbers wherever `row` has them before its first line break.
bool repeats_numbers(std::string_view line, std::span<const std::string> row, char separator) {
  for (const std::string& own : row) {
    if (own.find('\n') != std::string::npos) break;
    const std::string_view cell = without_outer_spaces(cut_at(line, separator));
    if (is_whole_number_cell(own) && !have_one_id_form(cell, own) && !says_no_patient(cell))
      return false;
  }
  return true;
}

bool is_rare_in_text(char separator) { return separator == '\t' || separator == '|'; }

/// Returns a line's ID if, split at every separator, it is a row with an ID like that of `row`.
std::string_view id_of_line(std::string_view line, std::span<const std::string> row,
                            std::size_t key, const TableDialect& dialect) {
  const std::size_t width = std::max(row.size(), dialect.columns);
  if (static_cast<std::size_t>(std::ranges::count(line, dialect.separator)) + 1 < width) {
    return {};
  }
  const std::string_view id = without_outer_spaces(row[key]);
  std::string_view rest = line;
  for (std::size_t i = 0; i < key; ++i) cut_at(rest, dialect.separator);
  const std::string_view cell = without_outer_spaces(cut_at(rest, dialect.separator));
  if (!have_one_id_form(cell, id) || !repeats_numbers(line, row, dialect.separator)) return {};
  if (is_rare_in_text(dialect.separator) || rest.empty()) return cell;
  // Prose has commas too: "2019, appendectomy", "10,000 units".
  const bool is_number = is_digit(rest.front()) && cell.size() + 2 < id.size();
  return rest.front() == ' ' || is_number ? std::string_view{} : cell;
}

/// Returns the column whose cells tell rows apart: the patient, the note, or any that is no text.
std::optional<std::size_t> key_column(const FieldChoice& choice, std::size_t columns) {
  if (choice[FieldRole::patient]) return choice[FieldRole::patient];
  if (choice[FieldRole::note]) return choice[FieldRole::note];
  for (std::size_t i = 0; i < columns; ++i) {
    if (!choice.uses(i) || choice[FieldRole::label] == i) return i;
  }
  return {};
}

}  // namespace

RowCheck::RowCheck(const TableDialect& dialect, std::size_t header_line, const FieldChoice& choice,
                   NoteSource& source)
    : dialect_{dialect}, header_line_{header_line}, choice_{choice}, source_{source} {}

std::string RowCheck::quote_remedy(std::string_view written) const {
  if (dialect_.quotes == TableQuotes::backslash || dialect_.quotes == TableQuotes::none) return {};
  if (has_escaped_quote_ || written.find("\\\"") != std::string_view::npos) {
    return "; if a backslash escapes quotes in this file, use " + how_to_set("quotes", "backslash");
  }
  return "; if this file puts no cell in quotes, use " + how_to_set("quotes", "none");
}

Error RowCheck::explain(const TextRows& rows, Error error) const {
  if (error.reason == ErrorReason::unclosed_quote) error.detail += quote_remedy(rows.written());
  return source_.at(rows.line(), error);
}

Status RowCheck::doubt(std::size_t line, const std::string& sentence) {
  if (source_.options().needs_patients) return source_.at(line, {Errc::invalid_config, sentence});
  if (!std::exchange(has_doubted_, true)) {
    source_.report.doubts.push_back(fmt::format("line {}: {}", line, sentence));
  }
  return {};
}

bool RowCheck::holds_rows(const TextRows& rows) const {
  const auto key = key_column(choice_, dialect_.columns);
  if (!key || *key >= rows.cells().size()) return false;
  const std::size_t id_size = without_outer_spaces(rows.cells()[*key]).size();
  std::size_t lines = 0, like_rows = 0, same_size_rows = 0;
  for (std::string_view rest = rows.written(); !rest.empty();) {
    const std::string_view line = cut_at(rest, '\n');
    if (is_blank(line)) continue;
    if (!line.ends_with('\\')) ++lines;  // MySQL continues a row after a backslash.
    const std::string_view id = id_of_line(line, rows.cells(), *key, dialect_);
    if (!id.empty()) ++like_rows;
    if (id.size() == id_size) ++same_size_rows;
  }
  // One of the lines holds the row's own ID.
  if (like_rows > 1 && 2 * like_rows > lines) return true;
  // A single line is enough where a tab or a bar follows something just like a long ID.
  constexpr std::size_t long_id = 5;
  return is_rare_in_text(dialect_.separator) && id_size >= long_id && same_size_rows > 1;
}

Status RowCheck::check_quotes(const TextRows& rows) {
  const CsvReader::Quoting& quoting = rows.quoting();
  const bool has_lines = rows.last_line() > rows.line();
  has_escaped_quote_ |= quoting.after_backslash;
  has_quoted_cells_ |= (has_lines || quoting.ends_row) && dialect_.quotes == TableQuotes::unsaid;
  if (quoting.is_unfinished && (has_lines || rows.cells().size() < dialect_.columns)) {
    return source_.at(
        rows.line(),
        {Errc::malformed,
         fmt::format("a quote opens in this row and closes in the middle of a cell in line {}; "
                     "double the quotes that belong to a text{}",
                     rows.last_line(), quote_remedy(rows.written()))});
  }
  if (quoting.is_unfinished) source_.report.count(quotes_kept_as_text);
  if (dialect_.quotes == TableQuotes::doubled) return {};
  if (has_escaped_quote_ && (quoting.is_unfinished || quoting.is_bare)) {
    return doubt(rows.line(), "the quotes of this row are not doubled" + quote_remedy({}) +
                                  "; if not, use --quotes doubled");
  }
  if (!has_lines || !holds_rows(rows)) return {};
  return doubt(
      rows.line(),
      fmt::format("a quote joins lines {} to {}, which look like rows of their own, so "
                  "notes may go to another patient{}; if they are one row, use {}",
                  rows.line(), rows.last_line(), quote_remedy(rows.written()),
                  dialect_.quotes == TableQuotes::unsaid ? "--quotes doubled"
                                                         : how_to_set("quotes", "doubled")));
}

Status RowCheck::check_width(const TextRows& rows) const {
  const std::span<const std::string> cells = rows.cells();
  if (std::ranges::all_of(cells | std::views::drop(dialect_.columns), is_blank)) return {};
  std::string detail = fmt::format(
      "the row has {} cells, but the header in line {} names {} columns; put texts that hold {} in "
      "quotes",
      cells.size(), header_line_, dialect_.columns,
      dialect_.separator == '\t' ? "tabs" : fmt::format("'{}'", dialect_.separator));
  if (rows.written().contains(std::string{'\\', dialect_.separator}) &&
      dialect_.quotes != TableQuotes::backslash) {
    detail += "; if a backslash escapes them, use " + how_to_set("quotes", "backslash");
  } else if (rows.written().contains('"')) {
    detail += quote_remedy(rows.written());
  }
  return source_.at(rows.line(), {Errc::malformed, detail});
}

Status RowCheck::doubt_continuation(std::size_t line, bool is_escaped) {
  const std::string remedy =
      is_escaped ? "if a backslash escapes line breaks in this file, use " +
                       how_to_set("quotes", "backslash")
                 : "export texts that hold line breaks in quotes; only if every line is a row of "
                   "its own, use " +
                       how_to_set("quotes", "doubled");
  return doubt(
      line,
      "the line looks like the rest of the text above it and not like a patient's row; " + remedy);
}

Status RowCheck::check_continuation(const TextRows& rows, std::size_t patient) {
  const std::vector<std::string>& cells = rows.cells();
  const bool is_short = cells.size() < dialect_.columns;
  const std::string_view id = patient < cells.size() ? without_outer_spaces(cells[patient]) : "";
  const bool is_named = !says_no_patient(id);
  if (previous_.ends_in_backslash && (is_short || id.ends_with('\\'))) {
    return doubt_continuation(rows.line(), true);
  }
  if (fragment_line_ != 0 && !is_short) return doubt_continuation(fragment_line_, false);
  has_whole_row_ |= !is_short;
  if (first_id_.empty() && is_named) {
    first_id_ = id;
    has_padded_cells_ = begins_with_space(cells, patient + 1);
  }
  const bool is_like_id =
      have_one_id_form(id, first_id_) || (!is_short && is_code_like(id, first_id_));
  if (is_like_id) ++plain_ids_;
  if (!previous_.may_continue) return {};
  const auto keep_first = [&rows](std::size_t& line) { line = line == 0 ? rows.line() : line; };
  if (is_short && previous_.cells + cells.size() == dialect_.columns + 1 && cells.size() > 1) {
    keep_first(second_half_line_);
  }
  if (is_like_id) return {};
  if (cells.size() == 1 && is_short) {
    keep_first(fragment_line_);  // which is a footer if no row follows
    return {};
  }
  if (!is_named || !cell_has_digit(first_id_) || first_id_.find(' ') != std::string::npos) {
    return {};
  }
  const auto spaces = std::ranges::count(id, ' ');
  const bool is_prose = spaces > 1 || (spaces == 1 && !cell_has_digit(id)) ||
                        (begins_with_space(cells, patient + 1) && !has_padded_cells_);
  const bool is_words = spaces > 0 || !cell_has_digit(id);
  const auto text = choice_[FieldRole::text];
  if (is_short && text && *text >= cells.size()) {
    if (is_prose || is_words) keep_first(fragment_line_);
  } else if (is_prose || (is_short && is_words)) {
    return doubt_continuation(rows.line(), false);
  } else if (is_words) {
    ++word_ids_;
    keep_first(word_line_);
  }
  return {};
}

void RowCheck::remark_on_escapes(const TextRows& rows) {
  const std::string_view row = rows.written();
  if (has_remarked_ || rows.quoting().ends_row || !row.contains("\\")) return;
  const bool has_breaks =
      dialect_.separator != ',' && row.contains("\\n") && !row.contains("{\\rtf");
  if (!has_breaks && !(rows.quoting().is_bare && row.contains("\\\""))) return;
  has_remarked_ = true;
  std::string remark =
      "texts hold \\n or \\\"; if these are escapes, as databases write them, use " +
      how_to_set("quotes", "backslash");
  std::vector<std::string>& remarks = source_.report.remarks;
  if (std::ranges::find(remarks, remark) == remarks.end()) remarks.push_back(std::move(remark));
}

Status RowCheck::add(const TextRows& rows) {
  HIPPOCRYPT_TRY_VOID(check_quotes(rows));
  HIPPOCRYPT_TRY_VOID(check_width(rows));
  if (dialect_.quotes == TableQuotes::doubled) return {};
  if (dialect_.quotes == TableQuotes::unsaid) remark_on_escapes(rows);
  // A label file has no text that could go to another patient.
  if (const auto patient = choice_[FieldRole::patient]; patient && source_.label_rows == nullptr) {
    HIPPOCRYPT_TRY_VOID(check_continuation(rows, *patient));
  }
  previous_ = {rows.cells().size(), !rows.quoting().ends_row,
               dialect_.quotes != TableQuotes::backslash && rows.written().ends_with('\\')};
  return {};
}

Status RowCheck::finish() {
  if (has_quoted_cells_) return {};  // A program that quotes cells also quotes line breaks.
  if (second_half_line_ != 0 && has_whole_row_) return doubt_continuation(second_half_line_, false);
  if (word_ids_ > 0 && plain_ids_ > word_ids_ && dialect_.quotes != TableQuotes::backslash) {
    return doubt_continuation(word_line_, false);
  }
  return {};
}

}  // namespace hippocrypt::notes
