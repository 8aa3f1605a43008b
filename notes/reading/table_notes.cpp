// Notes from a table of comma-separated values or the like.

#include <algorithm>
#include <utility>

#include "notes/reading/annotations/phrase_rows.hpp"
#include "notes/reading/readers.hpp"
#include "notes/reading/sources.hpp"
#include "notes/reading/tables/row_check.hpp"
#include "notes/reading/tables/table_header.hpp"
#include "notes/reading/tables/text_rows.hpp"

namespace hippocrypt::notes {
namespace {

struct TextTable {
  TableDialect dialect;
  TableHeader header;
};

Result<TableQuotes> table_quotes_of(const ReadOptions& options) {
  if (options.quotes.empty()) return TableQuotes::unsaid;
  if (options.quotes == "doubled") return TableQuotes::doubled;
  if (options.quotes == "backslash") return TableQuotes::backslash;
  if (options.quotes == "none") return TableQuotes::none;
  return Error{Errc::invalid_config, "quotes must be 'doubled', 'backslash' or 'none'"};
}

Result<TableHeader> header_with(const TableDialect& dialect, TextFile& file,
                                const FieldFinder& finder, FirstColumnGuess* guess = nullptr) {
  HIPPOCRYPT_TRY_VOID(file.rewind());
  TextRows rows{file, dialect};
  HeaderSearch search{finder};
  while (!search.has_enough()) {
    const auto is_row = rows.next();
    if (!is_row || !is_row.value()) break;  // an error comes again when the notes are read
    if (rows.is_blank()) continue;
    search.add(rows.line(), rows.cells());
    if (guess != nullptr) guess->add(rows.cells(), dialect.separator);
  }
  return search.best();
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

Result<TextTable> find_text_table(TextFile& file, NoteSource& source, TableQuotes quotes) {
  const char line_end = line_end_of(file.start());
  TextTable best;
  for (const char separator : {'\0', ',', ';', '\t', '|'}) {
    TableDialect dialect{separator, line_end, quotes};
    HIPPOCRYPT_TRY(TableHeader header,
                   header_with(dialect, file, source.catalogue.finder(), &source.first_column));
    dialect.columns = header.columns.size();
    if (is_better_split(header, best.header)) best = {dialect, std::move(header)};
  }
  if (auto columns = negex_columns(file.start()); !columns.empty() && best.header.known < 2) {
    const std::size_t count = columns.size();
    return TextTable{{'\t', line_end, quotes, count}, {0, std::move(columns), count}};
  }
  return best;
}

Status take_text_rows(TextFile& file, const TextTable& table, NoteSource& source) {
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
  source.add(rows.lines().repairs());
  HIPPOCRYPT_TRY_VOID(source.at(rows.line(), records.flush()));
  return check.finish();
}

}  // namespace

bool is_note_table(TextFile& file) {
  const FieldFinder finder;
  const char line_end = line_end_of(file.start());
  // Every text of a folder is asked, so only the separators that it holds are tried.
  return std::ranges::any_of(std::string_view{",;\t|"}, [&](char separator) {
    if (file.start().find(separator) == std::string::npos) return false;
    const auto header = header_with({separator, line_end}, file, finder);
    return header && header->known > 1;
  });
}

Status read_table_notes(TextFile& file, NoteSource& source) {
  const Result<TableQuotes> quotes = table_quotes_of(source.options());
  if (!quotes) return source.at(0, quotes.error());
  HIPPOCRYPT_TRY(const TextTable table, find_text_table(file, source, *quotes));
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
