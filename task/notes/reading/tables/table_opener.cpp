#include "task/notes/reading/tables/table_opener.hpp"

#include <fmt/format.h>

#include <algorithm>

namespace hippocrypt::notes {
namespace {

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

}  // namespace

Result<TableQuotes> table_quotes_of(const ReadOptions& options) {
  if (options.quotes.empty()) return TableQuotes::unsaid;
  if (options.quotes == "doubled") return TableQuotes::doubled;
  if (options.quotes == "backslash") return TableQuotes::backslash;
  if (options.quotes == "none") return TableQuotes::none;
  return Error{Errc::invalid_config, "quotes must be 'doubled', 'backslash' or 'none'"};
}

Status try_separators(TextFile& file, TableDialect given, const TakeSplit& take, bool tries_none) {
  given.line_end = line_end_of(file.start());
  Status too_wide;
  bool has_header = false;
  for (const char separator : {'\0', ',', ';', '\t', '|'}) {
    if (separator == '\0' ? !tries_none : file.start().find(separator) == std::string::npos)
      continue;
    given.separator = separator;
    HIPPOCRYPT_TRY_VOID(file.rewind());
    std::vector<LeadingRow> leading;
    for (TextRows rows{file, given}; leading.size() < most_leading_rows;) {
      const Result<bool> is_row = rows.next();
      if (!is_row && rows.cells().size() > given.most_columns) {
        too_wide = is_row.error().with_detail(
            fmt::format("{}:{}: {}, so export only the columns that are needed",
                        file.name().string(), rows.line(), is_row.error().detail));
      }
      if (!is_row || !*is_row) break;  // An error comes again when the rows are read.
      if (!rows.is_blank())
        leading.push_back({rows.line(), rows.cells(), std::string{rows.written()}});
    }
    has_header |= take(given, leading);
  }
  return has_header ? Status{} : too_wide;
}

Result<OpenedTable> open_text_table(TextFile& file,
                                    const std::function<bool(const LeadingRow&)>& is_header,
                                    const TableDialect& given) {
  OpenedTable best{given, {}};
  const auto compare = [&](const TableDialect& dialect, std::span<LeadingRow> rows) {
    for (std::string text; LeadingRow & row : rows) {
      text += row.written + '\n';
      std::ranges::for_each(row.cells, trim_cell);
      const bool is_recognized = is_header(row);
      const bool is_better = std::pair{is_recognized, row.cells.size()} >
                             std::pair{best.is_recognized, best.header.cells.size()};
      if (is_better && (is_recognized || &row == &rows.front()))
        best = {dialect, std::move(row), is_recognized, text};
      if (is_recognized) return true;
    }
    return false;
  };
  HIPPOCRYPT_TRY_VOID(try_separators(file, given, compare));
  best.dialect.columns = best.header.cells.size();
  return best;
}

Status for_each_table_row(TextFile& file, const OpenedTable& table, std::string_view name,
                          const std::function<Status(TextRows& row)>& take) {
  HIPPOCRYPT_TRY_VOID(file.rewind());
  TextRows rows{file, table.dialect};
  const auto with_line = [&](const Error& error) {
    return error.with_detail(fmt::format("{}:{}: {}", name, rows.line(), error.detail));
  };
  while (true) {
    const Result<bool> is_row = rows.next();
    if (!is_row) return with_line(is_row.error());
    if (!*is_row) return {};
    if (rows.line() <= table.header.line || rows.is_blank()) continue;
    if (const Status taken = take(rows); !taken) return with_line(taken.error());
  }
}

}  // namespace hippocrypt::notes
