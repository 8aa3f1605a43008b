#include "task/notes/reading/tables/sheet_rows.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "base/parse.hpp"
#include "base/replace_all.hpp"
#include "base/text.hpp"
#include "task/notes/limits.hpp"
#include "task/notes/note_line.hpp"
#include "task/notes/reading/tables/cell_text.hpp"

namespace hippocrypt::notes {
namespace {

Error damaged_sheet(const char* what) {
  return {Errc::malformed, fmt::format("{}; save the workbook again", what)};
}

/// Takes the letters off a reference such as "AB12", and returns their column, from 0.
std::optional<std::size_t> take_sheet_column(std::string_view& reference) {
  constexpr std::size_t most_letters = 3, letters = 26;
  std::size_t column = 0;
  for (std::size_t i = 0; i < most_letters && !reference.empty(); ++i) {
    const char letter = to_upper(reference.front());
    if (!is_upper(letter)) break;
    column = column * letters + static_cast<std::size_t>(letter - 'A') + 1;
    reference.remove_prefix(1);
  }
  return column == 0 ? std::nullopt : std::optional{column - 1};
}

class SheetRowHandler final : public PartHandler {
 public:
  SheetRowHandler(const Workbook& book, const std::function<Result<bool>(SheetRow&)>& take,
                  std::span<const std::size_t> shown_columns)
      : book_{book}, take_{take}, shown_columns_{shown_columns} {}

  Status begin(std::string_view name, const XmlAttributes& attributes) override {
    is_in_data_ |= name == "sheetData";
    if (!is_in_data_ || is_done) return {};
    if (name == "row") return begin_row(attributes);
    if (name == "c") return begin_cell(attributes);
    has_formula_ |= name == "f";
    rich_.begin(name == "v" ? "t" : name);
    if (name == "is") value_.clear();  // Some programs write the value twice.
    return {};
  }
  Status text(std::string_view piece) override { return rich_.add(piece, value_); }
  Status end(std::string_view name) override {
    if (!is_in_data_ || is_done) return {};
    rich_.end(name);
    if (name == "c") return end_cell();
    is_in_data_ = name != "sheetData";
    if (name != "row" || row_.cells.empty()) return {};
    HIPPOCRYPT_TRY(const bool wants_more, take_(row_));
    row_.cells.clear();
    is_done = !wants_more;
    return {};
  }
  std::size_t row() const override { return row_.number; }

 private:
  Status begin_row(const XmlAttributes& attributes);
  Status begin_cell(const XmlAttributes& attributes);
  Status make_value_text();
  Status end_cell();

  const Workbook& book_;
  const std::function<Result<bool>(SheetRow&)>& take_;
  std::span<const std::size_t> shown_columns_;
  SheetRow row_;
  RichText rich_;
  std::string type_, value_;  // of the cell
  std::size_t column_ = 0, next_column_ = 0, style_ = 0, row_bytes_ = 0;
  std::uint64_t text_bytes_ = 0;
  bool is_in_data_ = false, has_formula_ = false;
};

Status SheetRowHandler::begin_row(const XmlAttributes& attributes) {
  const std::size_t number =
      parse_number<std::size_t>(attributes.get("r")).value_or(row_.number + 1);
  if (number <= row_.number) return damaged_sheet("the rows are not in order");
  if (number > max_notes) return damaged_sheet("a row lies beyond the end of the sheet");
  const std::string_view hidden = attributes.get("hidden");
  row_.number = number;
  row_.is_hidden = hidden == "1" || hidden == "true";
  row_.cells.clear();
  row_.flaws.clear();
  next_column_ = row_bytes_ = 0;
  return {};
}

Status SheetRowHandler::begin_cell(const XmlAttributes& attributes) {
  std::string_view reference = attributes.get("r");
  column_ = take_sheet_column(reference).value_or(next_column_);
  if (column_ < next_column_) return damaged_sheet("the cells are not in order");
  next_column_ = column_ + 1;
  type_ = attributes.get("t");
  style_ = parse_number<std::size_t>(attributes.get("s")).value_or(0);
  has_formula_ = false;
  value_.clear();
  return {};
}

Status SheetRowHandler::make_value_text() {
  const auto mark = [this](CellFlaw flaw) {
    if (row_.flaws.size() < max_columns) row_.flaws.emplace_back(column_, flaw);
  };
  if (type_ == "e" || (has_formula_ && value_.empty() && type_ != "str")) {
    mark(CellFlaw::no_value);
    value_.clear();
  }
  if (value_.empty()) return {};
  if (type_ == "b") {
    value_ = value_ == "0" ? "FALSE" : "TRUE";
  } else if (type_.empty() || type_ == "n") {
    constexpr std::size_t kept_digits = 15;
    const std::string plain = plain_number(value_);
    const bool is_whole_number = std::ranges::all_of(plain, is_digit);
    if (is_whole_number && plain.size() > kept_digits) mark(CellFlaw::rounded);
    const std::string_view format = book_.format_of(style_);
    value_ = id_in_format(plain, format);
    if (!std::ranges::binary_search(shown_columns_, column_)) return {};
    const auto text = shown_number(plain, format, book_.first_day);
    if (text != value_) mark(text ? CellFlaw::shown : CellFlaw::unshown);
    value_ = text.value_or(value_);
  } else {
    if (type_ == "s") {
      const auto shared =
          book_.shared_string(parse_number<std::size_t>(value_).value_or(max_shared_strings));
      if (!shared) return damaged_sheet("a cell refers to a text that the workbook lacks");
      value_ = *shared;
    }
    decode_cell_escapes(value_);
    if (fills_cell(value_)) mark(CellFlaw::cut);
    if (value_.contains('\r')) value_ = replace_all(value_, "\r\n", "\n");  // as in a text table
  }
  return {};
}

Status SheetRowHandler::end_cell() {
  HIPPOCRYPT_TRY_VOID(make_value_text());
  row_bytes_ += value_.size();
  text_bytes_ += value_.size();
  // Cells share their strings, so a small file could stand for any amount of text.
  constexpr std::uint64_t free_bytes = std::uint64_t{64} << 20, factor = 20;
  const std::uint64_t limit = std::min<std::uint64_t>(
      max_note_file_bytes, free_bytes + factor * (bytes_read + book_.strings.size()));
  if (text_bytes_ > limit) {
    return Error{Errc::limit_exceeded,
                 fmt::format("the cells repeat their texts to more than {} bytes; save the notes "
                             "as CSV",
                             limit)};
  }
  if (is_blank(value_)) return {};
  if (row_bytes_ > max_note_line_bytes || column_ >= max_columns) {
    return Error{
        Errc::limit_exceeded,
        fmt::format(
            "the row has more than {} bytes or {} cells; keep only the columns that are needed",
            max_note_line_bytes, max_columns)};
  }
  row_.cells.resize(column_ + 1);
  row_.cells.back().swap(value_);
  value_.clear();
  return {};
}

struct SheetMergeHandler final : PartHandler {
  explicit SheetMergeHandler(std::span<const std::size_t> wanted) : columns{wanted} {}

  Status begin(std::string_view name, const XmlAttributes& attributes) override {
    if (name != "mergeCell") return {};
    std::string_view last = attributes.get("ref");
    std::string_view first = cut_at(last, ':');
    const auto column = take_sheet_column(first);
    take_sheet_column(last);
    const auto top = parse_number<std::size_t>(first), bottom = parse_number<std::size_t>(last);
    if (!column || !top || !bottom || std::ranges::count(columns, *column) == 0) return {};
    constexpr std::size_t most = std::size_t{1} << 21;
    if (merged.size() == most) return damaged_sheet("more cells are merged than a sheet can hold");
    merged[{*column, *top}] = *bottom;
    return {};
  }

  std::span<const std::size_t> columns;
  MergedCells merged;
};

}  // namespace

Status read_sheet_rows(const Workbook& book, const Sheet& sheet,
                       const std::function<Result<bool>(SheetRow&)>& take,
                       std::span<const std::size_t> shown_columns) {
  if (sheet.part.empty()) return {};
  SheetRowHandler handler{book, take, shown_columns};
  return book.read_part(sheet.part, handler);
}

Result<MergedCells> read_merged_cells(const Workbook& book, const Sheet& sheet,
                                      std::span<const std::size_t> columns) {
  SheetMergeHandler handler{columns};
  HIPPOCRYPT_TRY_VOID(book.read_part(sheet.part, handler));
  return std::move(handler.merged);
}

}  // namespace hippocrypt::notes
