#pragma once
// Opens every text table: finds its line ends, its separator, and the header below any titles.

#include <functional>
#include <span>

#include "base/trim.hpp"
#include "task/notes/read_options.hpp"
#include "task/notes/reading/tables/text_rows.hpp"

namespace hippocrypt::notes {

/// The header is sought in so many rows.
inline constexpr std::size_t most_leading_rows = 20;

inline void trim_cell(std::string& cell) { cell = without_outer_spaces(cell); }

/// Errors: invalid_config.
Result<TableQuotes> table_quotes_of(const ReadOptions& options);

struct LeadingRow {
  std::size_t line = 0;
  std::vector<std::string> cells = {};
  std::string written = {};
};

/// Splits the first rows that are not blank with each separator in turn, and before that with none.
/// The rest of the dialect comes from `given`. A row that cannot be read ends them. `take` returns
/// whether it has found the header. Errors: io, limit_exceeded (none has, and a row is too wide).
using TakeSplit = std::function<bool(const TableDialect& dialect, std::span<LeadingRow> rows)>;
Status try_separators(TextFile& file, TableDialect given, const TakeSplit& take,
                      bool tries_none = true);

struct OpenedTable {
  TableDialect dialect;
  LeadingRow header;              ///< Its cells have no outer spaces.
  bool is_recognized = false;     ///< Otherwise `header` is only the first row, or empty.
  std::string leading_text = {};  ///< the header and the rows above it, as they are written
};

/// Takes the first row that `is_header` accepts, with the separator that gives it the most cells.
/// Errors: those of try_separators.
Result<OpenedTable> open_text_table(TextFile& file,
                                    const std::function<bool(const LeadingRow&)>& is_header,
                                    const TableDialect& given = {});

/// Gives `take` the rows below the header that are not blank. Errors begin with `name` and the
/// line: those of TextRows::next and of `take`.
Status for_each_table_row(TextFile& file, const OpenedTable& table, std::string_view name,
                          const std::function<Status(TextRows& row)>& take);

}  // namespace hippocrypt::notes
