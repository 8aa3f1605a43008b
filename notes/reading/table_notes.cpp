// Notes from a table of comma-separated values or the like.

#include <fmt/format.h>

#include <algorithm>
#include <optional>

#include "base/csv_reader.hpp"
#include "base/utf8.hpp"
#include "notes/note_line.hpp"
#include "notes/reading/patient_id.hpp"
#include "notes/reading/sources.hpp"

namespace hippocrypt::notes {
namespace {

constexpr std::size_t rows_above_notes = 20;  // among which the header is sought

/// `lines` must outlive the result.
CsvReader table_of(LineReader& lines, char separator) {
  const auto read_line = [&lines](std::string_view& line) {
    Result<bool> is_line = lines.next();
    line = lines.line();
    return is_line;
  };
  return CsvReader{read_line, {separator, max_note_line_bytes, max_columns}};
}

void trim(std::string& cell) {
  constexpr const char* space = " \t\r\n";
  cell.erase(std::min(cell.find_last_not_of(space) + 1, cell.size()));
  cell.erase(0, std::min(cell.find_first_not_of(space), cell.size()));
}

/// The row that names the columns; titles may stand above it.
struct TableHeader {
  char separator = '\0';
  char line_end = '\n';
  std::size_t line = 0;
  std::vector<std::string> columns;
  std::size_t known = 0;  // columns whose role is known
};

/// Names are short and no numbers.
bool may_be_name(const std::string& cell) {
  constexpr std::size_t longest = 100;
  return cell.size() <= longest && cell.find('\n') == std::string::npos &&
         (cell.empty() || cell.find_first_not_of("0123456789.") != std::string::npos);
}

std::size_t known_columns(const std::vector<std::string>& row, const FieldFinder& finder) {
  if (!std::all_of(row.begin(), row.end(), may_be_name)) return 0;
  return static_cast<std::size_t>(std::count_if(row.begin(), row.end(), [&](const auto& cell) {
    return finder.role_of(cell) != FieldRole::other;
  }));
}

/// Whether a row is a better header than one above it. A note may by chance hold one word that is
/// the name of a column, but not two in cells of their own.
bool is_better(const TableHeader& row, const TableHeader& above) {
  if (above.columns.empty()) return true;
  const bool is_wider = row.columns.size() > above.columns.size();
  if (row.known > above.known) return is_wider || row.known > 1;
  return above.known == 0 && above.columns.size() == 1 && is_wider;  // which was a title
}

Result<TableHeader> header_with(char separator, char line_end, TextFile& file,
                                const FieldFinder& finder) {
  HIPPOCRYPT_TRY_VOID(file.rewind());
  LineReader lines{file, line_end};
  CsvReader table = table_of(lines, separator);
  TableHeader best;
  for (std::size_t i = 0; i < rows_above_notes;) {
    const auto is_row = table.next();
    if (!is_row || !is_row.value()) break;  // an error comes again when the notes are read
    if (table.is_blank()) continue;
    ++i;
    TableHeader row{separator, line_end, table.line(), table.cells(), 0};
    for (std::string& cell : row.columns) trim(cell);
    while (row.columns.size() > 1 && row.columns.back().empty()) row.columns.pop_back();
    row.known = known_columns(row.columns, finder);
    if (is_better(row, best)) best = std::move(row);
  }
  return best;
}

/// Old programs for the Mac end rows with a carriage return alone.
char line_end_of(std::string_view start) {
  bool is_quoted = false;
  for (std::size_t i = 0; i < start.size(); ++i) {
    if (start[i] == '"') is_quoted = !is_quoted;
    if (is_quoted || (start[i] != '\r' && start[i] != '\n')) continue;
    return start[i] == '\r' && !start.substr(i + 1).starts_with('\n') ? '\r' : '\n';
  }
  return '\n';
}

Result<TableHeader> find_header(TextFile& file, const FieldFinder& finder) {
  const char line_end = line_end_of(file.start());
  TableHeader best;
  for (const char separator : {'\0', ',', ';', '\t', '|'}) {
    HIPPOCRYPT_TRY(TableHeader header, header_with(separator, line_end, file, finder));
    if (header.known > best.known ||
        (header.known == best.known && header.columns.size() > best.columns.size())) {
      best = std::move(header);
    }
  }
  return best;
}

/// Whether an unknown table may be told what its columns are called: the first line of a letter is
/// not for error messages.
bool has_plain_names(const TableHeader& header) {
  const auto is_plain = [](const std::string& name) {
    return may_be_name(name) && std::count(name.begin(), name.end(), ' ') < 2;
  };
  return header.columns.size() > 1 &&
         std::all_of(header.columns.begin(), header.columns.end(), is_plain);
}

/// Errors: malformed (more cells than columns).
Status fit(std::vector<std::string>& cells, const TableHeader& header) {
  const std::size_t columns = header.columns.size();
  const auto is_full = [](const std::string& cell) { return !is_blank(cell); };
  if (cells.size() > columns &&
      std::any_of(cells.begin() + static_cast<std::ptrdiff_t>(columns), cells.end(), is_full)) {
    return Error{
        Errc::malformed,
        fmt::format("the row has {} cells, but the header in line {} names {} columns; put texts "
                    "that hold {} in quotes",
                    cells.size(), header.line, columns,
                    header.separator == '\t' ? "tabs" : fmt::format("'{}'", header.separator))};
  }
  cells.resize(columns);
  return {};
}

Status take_row(std::vector<std::string>& cells, std::size_t line, const TableHeader& header,
                const FieldChoice& choice, NoteSource& source) {
  HIPPOCRYPT_TRY_VOID(fit(cells, header));
  for (const auto role : {FieldRole::patient, FieldRole::note, FieldRole::speciality,
                          FieldRole::split, FieldRole::text}) {
    if (choice[role]) trim(cells[*choice[role]]);
  }
  if (const auto patient = choice[FieldRole::patient]) {
    if (is_rounded_id(cells[*patient])) ++source.report.rounded_ids;
    cells[*patient] = plain_id(cells[*patient]);
  }
  Record record;
  record.values.swap(cells);
  const Status status = source.take(choice, record, line);
  cells.swap(record.values);  // whose memory the next row uses
  return status;
}

}  // namespace

bool is_note_table(TextFile& file) {
  const auto header = find_header(file, FieldFinder{});
  return header && header.value().known > 1;
}

Status read_table_notes(TextFile& file, NoteSource& source) {
  HIPPOCRYPT_TRY(const TableHeader header, find_header(file, source.catalogue.finder()));
  if (header.known == 0 && !has_plain_names(header)) {
    return Error{Errc::malformed,
                 source.path.string() +
                     ": no notes; a note file is JSON Lines, a JSON list, or a table (CSV, TSV) "
                     "with the names of its columns, and single texts belong into a folder"};
  }
  const auto choice = source.catalogue.choose(header.columns);
  if (!choice) return source.at(header.line, choice.error());
  source.report.separator = header.separator;
  HIPPOCRYPT_TRY_VOID(file.rewind());
  LineReader lines{file, header.line_end};
  CsvReader table = table_of(lines, header.separator);
  while (true) {
    const auto is_row = table.next();
    if (!is_row) return source.at(table.line(), is_row.error());
    if (!is_row.value()) break;
    if (table.is_blank()) ++source.report.blank_lines;
    if (table.is_blank() || table.line() <= header.line) continue;
    const Status status = take_row(table.cells(), table.line(), header, choice.value(), source);
    if (!status) return source.at(table.line(), status.error());
  }
  source.report.lines = lines.number();
  source.add(lines.repairs());
  return {};
}

}  // namespace hippocrypt::notes
