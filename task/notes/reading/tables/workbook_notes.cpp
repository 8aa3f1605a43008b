// Notes from one sheet of an .xlsx file.

#include <fmt/format.h>

#include <algorithm>
#include <optional>
#include <utility>

#include "base/parse.hpp"
#include "base/text.hpp"
#include "base/utf8.hpp"
#include "task/notes/reading/archive.hpp"
#include "task/notes/reading/option_help.hpp"
#include "task/notes/reading/readers.hpp"
#include "task/notes/reading/tables/sheet_rows.hpp"
#include "task/notes/reading/tables/table_header.hpp"

namespace hippocrypt::notes {
namespace {

constexpr Finding sheet_hidden_rows{"hidden_rows", "hidden rows, which were read like the others",
                                    true};
constexpr Finding sheet_cut_cells{
    "cut_cells", "cells at Excel's limit of 32,767 characters, whose end is probably lost", true};
constexpr Finding sheet_error_cells{
    "error_cells", "cells read as empty, as they hold an error or a formula without its value",
    true};
constexpr Finding sheet_merged_rows{"merged_rows", "rows whose patient stands in a merged cell"};
constexpr Finding sheet_shown_numbers{.key = "shown_numbers",
                                      .words = "numbers read in their cell's format",
                                      .differs_in_earlier_run = true};
constexpr Finding sheet_unshown_numbers{
    "unshown_numbers", "numbers read without their format (store them as text to keep it)", true};

/// What the names of a sheet's columns promise. The sheet that promises most is read.
enum class SheetPromise : std::uint8_t { nothing, names, text, text_and_patient };

struct SheetTable {
  std::size_t index = 0;
  TableHeader header;
  SheetPromise promise = SheetPromise::nothing;
};

Result<SheetTable> find_sheet_table(const Workbook& book, std::size_t index, NoteSource& source) {
  const FieldFinder& finder = source.catalogue.finder();
  HeaderSearch search{finder};
  std::size_t last_row = 0;
  HIPPOCRYPT_TRY_VOID(read_sheet_rows(book, book.sheets[index], [&](SheetRow& row) -> Result<bool> {
    last_row = row.number;
    if (search.has_enough()) return false;
    source.first_column.add(row.cells);
    search.add(row.number, std::move(row.cells));
    return true;
  }));
  SheetTable table{index, search.best()};
  if (last_row == table.header.line) return table;
  bool has_text = false, has_patient = false;
  for (const std::string& column : table.header.columns) {
    has_text |= finder.role_of(column) >= FieldRole::text;
    has_patient |= finder.role_of(column) == FieldRole::patient;
  }
  if (table.header.known > 0 && has_text) {
    table.promise = has_patient ? SheetPromise::text_and_patient : SheetPromise::text;
  } else if (table.header.known > 0 || table.header.has_plain_names()) {
    table.promise = SheetPromise::names;
  }
  return table;
}

/// A sheet may be named after its patient, so most messages give only its number.
std::string list_sheets(const Workbook& book, std::span<const std::size_t> indices,
                        FileNames names) {
  std::vector<std::string> listed;
  for (const std::size_t index : indices) {
    listed.push_back(names == FileNames::shown
                         ? fmt::format("{} '{}'", index + 1, shown(book.sheets[index].name))
                         : std::to_string(index + 1));
  }
  return list_names(listed);
}

/// A name goes before a number, for a sheet may be called "2".
Result<std::size_t> find_named_sheet(const Workbook& book, const NoteSource& source) {
  const std::string& wanted = source.options().sheet;
  std::vector<std::size_t> all;
  for (std::size_t i = 0; i < book.sheets.size(); ++i) {
    if (lower(book.sheets[i].name) == lower(wanted)) return i;
    all.push_back(i);
  }
  const std::size_t number = parse_number<std::size_t>(wanted).value_or(0);
  if (number >= 1 && number <= all.size()) return number - 1;
  return source.at(0, {Errc::invalid_config,
                       fmt::format("there is no sheet '{}'; the sheets are {}", shown(wanted),
                                   list_sheets(book, all, source.file_names))});
}

Result<SheetTable> choose_sheet(const Workbook& book, NoteSource& source) {
  if (!source.options().sheet.empty()) {
    HIPPOCRYPT_TRY(const std::size_t index, find_named_sheet(book, source));
    return find_sheet_table(book, index, source);
  }
  SheetTable best;
  std::vector<std::size_t> candidates;
  for (std::size_t i = 0; i < book.sheets.size(); ++i) {
    if (book.sheets[i].is_hidden) continue;
    HIPPOCRYPT_TRY(SheetTable table, find_sheet_table(book, i, source));
    if (candidates.empty() && table.header.known > 0) best.header = table.header;
    if (table.promise == SheetPromise::nothing || table.promise < best.promise) continue;
    if (table.promise > best.promise) candidates.clear();
    candidates.push_back(i);
    best = std::move(table);
  }
  if (candidates.size() < 2) return best;
  return source.at(0, {Errc::invalid_config,
                       fmt::format("the sheets {} could each hold the notes; choose one by name or "
                                   "number with {}",
                                   list_sheets(book, candidates, source.file_names),
                                   how_to_set("sheet", std::to_string(candidates[0] + 1)))});
}

/// Fills the cells that Excel shows as part of a merged cell above them.
class MergedCellFiller {
 public:
  MergedCellFiller(const Workbook& book, const Sheet& sheet, const FieldChoice& choice)
      : book_{book}, sheet_{sheet} {
    for (const auto role :
         {FieldRole::patient, FieldRole::speciality, FieldRole::split, FieldRole::note}) {
      const auto column = choice[role];
      if (column && (role != FieldRole::note || choice[FieldRole::line])) {
        columns_.push_back(*column);
      }
    }
    above_.resize(columns_.size());
  }

  Status fill(SheetRow& row) {
    for (std::size_t i = 0; i < columns_.size(); ++i) {
      std::string& cell = row.cells[columns_[i]];
      if (!cell.empty()) above_[i] = {row.number, cell};
      if (!cell.empty() || above_[i].first == 0) continue;
      if (!merged_) {  // They stand below the rows, so they cost a second pass.
        HIPPOCRYPT_TRY(merged_, read_merged_cells(book_, sheet_, columns_));
      }
      const auto range = merged_->find({columns_[i], above_[i].first});
      if (range != merged_->end() && row.number <= range->second) cell = above_[i].second;
    }
    return {};
  }

 private:
  const Workbook& book_;
  const Sheet& sheet_;
  std::vector<std::size_t> columns_;
  std::vector<std::pair<std::size_t, std::string>> above_;  // each column's last value and its row
  std::optional<MergedCells> merged_;
};

void count_sheet_flaws(const SheetRow& row, const FieldChoice& choice, NoteFileReport& report) {
  if (row.is_hidden) report.count(sheet_hidden_rows);
  for (const auto& [column, flaw] : row.flaws) {
    if (flaw == CellFlaw::shown) report.count(sheet_shown_numbers);
    if (flaw == CellFlaw::unshown) report.count(sheet_unshown_numbers);
    if (!choice.uses(column)) continue;
    if (flaw == CellFlaw::no_value) report.count(sheet_error_cells);
    if (flaw == CellFlaw::cut) report.count(sheet_cut_cells);
    if (flaw == CellFlaw::rounded && choice[FieldRole::patient] == column) ++report.rounded_ids;
  }
}

/// Returns the columns of inputs, answers and labels. Others are compared as IDs or dates, which
/// must not depend on how a number is displayed.
std::vector<std::size_t> shown_columns(std::span<const std::string> names,
                                       const FieldChoice& choice, const NoteSource& source) {
  std::vector<std::size_t> columns;
  for (std::size_t i = 0; i < names.size() && !source.options().is_of_earlier_run; ++i) {
    const FieldRole role = source.catalogue.finder().role_of(names[i]);
    if (role > FieldRole::other && role < FieldRole::label) continue;
    const bool is_label = (source.label_rows != nullptr || source.side_fields.wants(names[i])) &&
                          rank_plain_id_name(names[i]) == 0 && !source.clinical->joins_on(names[i]);
    if (choice.uses(i) || is_label) columns.push_back(i);
  }
  return columns;
}

Status take_sheet_rows(const Workbook& book, const SheetTable& table, const FieldChoice& choice,
                       TableRecords& records, NoteSource& source) {
  const Sheet& sheet = book.sheets[table.index];
  MergedCellFiller filler{book, sheet, choice};
  Status filled;  // Its error names the file already.
  const auto take = [&](SheetRow& row) -> Result<bool> {
    ++source.report.lines;
    if (row.number <= table.header.line) return true;
    source.row = row.number - table.header.line;
    row.cells.resize(table.header.columns.size());
    HIPPOCRYPT_TRY(const bool is_header, records.skips_header(row.cells));
    if (is_header) return true;
    count_sheet_flaws(row, choice, source.report);
    const auto patient = choice[FieldRole::patient];
    const bool lacks_patient = patient && row.cells[*patient].empty();
    filled = filler.fill(row);
    if (!filled) return false;
    if (lacks_patient && !row.cells[*patient].empty()) source.report.count(sheet_merged_rows);
    HIPPOCRYPT_TRY_VOID(records.add(row.cells, row.number, choice));
    return true;
  };
  HIPPOCRYPT_TRY_VOID(
      read_sheet_rows(book, sheet, take, shown_columns(table.header.columns, choice, source)));
  return filled ? source.at(0, records.flush()) : filled;
}

void remark_on_sheet(const Workbook& book, std::size_t index, NoteFileReport& report) {
  const auto add = [](std::vector<std::string>& remarks, const std::string& remark) {
    constexpr std::size_t most = 20;  // A folder may hold many workbooks.
    if (remarks.size() < most && !std::ranges::contains(remarks, remark)) remarks.push_back(remark);
  };
  if (book.sheets.size() > 1) {
    add(report.remarks, fmt::format("only sheet {} of {} was read", index + 1, book.sheets.size()));
  }
  add(report.named_remarks, fmt::format("the sheet is '{}'", shown(book.sheets[index].name)));
}

}  // namespace

Status read_workbook_parts(OpenWorkbookPart open_part, NoteSource& source) {
  HIPPOCRYPT_TRY(const Workbook book, Workbook::open(std::move(open_part), source));
  HIPPOCRYPT_TRY(const SheetTable table, choose_sheet(book, source));
  if (table.promise == SheetPromise::nothing) {
    source.is_empty = table.header.known > 0 && source.file().path.empty();
    const bool is_named = !source.options().sheet.empty();
    std::string detail = fmt::format("no notes; {} a row that names the columns and rows below it",
                                     is_named ? "the sheet needs" : "no visible sheet has");
    if (!is_named && std::ranges::any_of(book.sheets, &Sheet::is_hidden)) {
      detail += "; a hidden sheet is read with " + how_to_set("sheet", "NAME");
    }
    return source.at(0, {Errc::malformed, detail});
  }
  TableRecords records{table.header, source};
  const auto choice = records.choose();
  if (!choice) return source.at(table.header.line, choice.error());
  remark_on_sheet(book, table.index, source.report);
  return take_sheet_rows(book, table, *choice, records, source);
}

Status read_workbook_notes(const InputFile& file, NoteSource& source) {
  return read_workbook_parts([&file](const std::string& part) { return open_entry(file, part); },
                             source);
}

}  // namespace hippocrypt::notes
