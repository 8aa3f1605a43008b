// Notes from a table of comma-separated values or the like.

#include <algorithm>
#include <utility>

#include "task/notes/reading/clinical_readers.hpp"
#include "task/notes/reading/readers.hpp"
#include "task/notes/reading/sources.hpp"
#include "task/notes/reading/tables/row_check.hpp"
#include "task/notes/reading/tables/table_header.hpp"
#include "task/notes/reading/tables/table_opener.hpp"

namespace hippocrypt::notes {
namespace {

struct NoteTableLayout {
  TableDialect dialect;
  TableHeader header;
};

TableHeader note_header_among(std::span<LeadingRow> rows, const FieldFinder& finder) {
  HeaderSearch search{finder};
  for (LeadingRow& row : rows) search.add(row.line, std::move(row.cells));
  return search.best();
}

bool has_single_words(const TableHeader& header) {
  const auto is_word = [](const std::string& name) {
    return name.find_first_of(",;\t|: ") == name.npos;
  };
  return header.has_plain_names() && std::ranges::all_of(header.columns, is_word);
}

/// Compares the headers that two separators give. Where no name is known, a note that the wrong
/// separator splits can be wider than the header, so a first line of single words comes first.
bool is_better_split(const TableHeader& header, const TableHeader& other) {
  if (header.known != other.known) return header.known > other.known;
  const bool has_words = has_single_words(header);
  if (header.known == 0 && has_words != has_single_words(other) &&
      (has_words ? header : other).line == 1) {
    return has_words;
  }
  return header.columns.size() > other.columns.size();
}

Result<NoteTableLayout> find_text_table(TextFile& file, NoteSource& source, TableQuotes quotes) {
  NoteTableLayout best;
  const auto compare = [&](TableDialect dialect, std::span<LeadingRow> rows) {
    for (const LeadingRow& row : rows) source.first_column.add(row.cells, dialect.separator);
    TableHeader header = note_header_among(rows, source.catalogue.finder());
    dialect.columns = header.columns.size();
    if (is_better_split(header, best.header)) best = {dialect, std::move(header)};
    return best.header.known > 0;
  };
  HIPPOCRYPT_TRY_VOID(try_separators(file, {.quotes = quotes}, compare));
  if (auto columns = negex_columns(file.start()); !columns.empty() && best.header.known < 2) {
    const std::size_t count = columns.size();
    return NoteTableLayout{{'\t', best.dialect.line_end, quotes, count},
                           {0, std::move(columns), count}};
  }
  return best;
}

Status take_text_rows(TextFile& file, const NoteTableLayout& table, NoteSource& source) {
  TableRecords records{table.header, source};
  const auto choice = records.choose();
  if (!choice) return source.at(table.header.line, choice.error());
  HIPPOCRYPT_TRY_VOID(file.rewind());
  TableDialect dialect = table.dialect;
  dialect.keeps_returns = source.options().is_verbatim;
  TextRows rows{file, dialect};
  RowCheck check{table.dialect, table.header.line, *choice, source};
  while (true) {
    const auto is_row = rows.next();
    if (!is_row) return check.explain(rows, is_row.error());
    if (!is_row.value()) break;
    // Other programs count a row of empty cells, so it must have a number here too.
    const bool is_skipped = source.options().is_verbatim ? rows.written().empty() : rows.is_blank();
    if (is_skipped) ++source.report.blank_lines;
    if (is_skipped || rows.line() <= table.header.line) continue;
    ++source.row;
    const Result<bool> is_header = records.skips_header(rows.cells());
    if (!is_header) return source.at(rows.line(), is_header.error());
    if (*is_header) continue;
    if (!rows.is_blank()) HIPPOCRYPT_TRY_VOID(check.add(rows));
    rows.cells().resize(table.dialect.columns);
    HIPPOCRYPT_TRY_VOID(source.at(rows.line(), records.add(rows.cells(), rows.line(), *choice)));
  }
  source.report.lines += rows.lines().number();
  HIPPOCRYPT_TRY_VOID(source.at(rows.line(), records.flush()));
  return check.finish();
}

}  // namespace

bool is_note_table(TextFile& file) {
  const FieldFinder finder;
  bool has_header = false;
  const auto look = [&](const TableDialect&, std::span<LeadingRow> rows) {
    has_header = has_header || note_header_among(rows, finder).known > 1;
    return has_header;
  };
  return try_separators(file, {}, look, false) && has_header;
}

Status read_table_notes(TextFile& file, NoteSource& source) {
  const Result<TableQuotes> quotes = table_quotes_of(source.options());
  if (!quotes) return source.at(0, quotes.error());
  HIPPOCRYPT_TRY(const NoteTableLayout table, find_text_table(file, source, *quotes));
  if (table.header.known == 0 && !table.header.has_plain_names()) {
    if (source.label_rows != nullptr) return {};  // which then has no rows, and says so
    return source.at(0, {Errc::malformed,
                         "no notes; a note file is JSON Lines, a JSON list, or a table (CSV, TSV) "
                         "with the names of its columns (such as 'text', or 'token' and 'tag'), "
                         "and single texts belong into a folder"});
  }
  source.report.separator = table.dialect.separator;
  return take_text_rows(file, table, source);
}

}  // namespace hippocrypt::notes
