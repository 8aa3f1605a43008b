#pragma once
// The rows and the merged cells of one sheet of a workbook, as a stream.

#include <cstddef>
#include <cstdint>
#include <functional>
#include <map>
#include <span>
#include <string>
#include <utility>
#include <vector>

#include "task/notes/reading/tables/workbook.hpp"

namespace hippocrypt::notes {

enum class CellFlaw : std::uint8_t {
  no_value,  ///< an error such as #N/A, or a formula that was never calculated; the cell is empty
  cut,       ///< as long as Excel allows
  rounded,   ///< a number with more digits than Excel keeps
  shown,     ///< a number that its format changes
  unshown,   ///< a number whose format is unknown
};

struct SheetRow {
  std::size_t number = 0;  ///< as Excel shows it
  bool is_hidden = false;
  std::vector<std::string> cells;                       ///< up to the last that is not blank
  std::vector<std::pair<std::size_t, CellFlaw>> flaws;  ///< with their columns
};

/// Calls `take` for each row that is not blank, until it returns false. Errors name file and row:
/// those of Workbook::read_part and of `take`. Outside `shown_columns`, numbers are read as IDs.
Status read_sheet_rows(const Workbook& book, const Sheet& sheet,
                       const std::function<Result<bool>(SheetRow&)>& take,
                       std::span<const std::size_t> shown_columns = {});

/// Gives the last row of merged cells by their column and their first row.
using MergedCells = std::map<std::pair<std::size_t, std::size_t>, std::size_t>;

/// Returns the merged cells that begin in one of `columns`. Errors: those of Workbook::read_part.
Result<MergedCells> read_merged_cells(const Workbook& book, const Sheet& sheet,
                                      std::span<const std::size_t> columns);

}  // namespace hippocrypt::notes
