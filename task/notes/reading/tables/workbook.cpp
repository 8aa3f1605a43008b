#include "task/notes/reading/tables/workbook.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <filesystem>
#include <utility>

#include "base/parse.hpp"
#include "base/text.hpp"
#include "task/notes/limits.hpp"
#include "task/notes/reading/tables/cell_text.hpp"
#include "task/notes/words.hpp"

namespace hippocrypt::notes {
namespace {

/// Returns one of Excel's built-in formats. Of a date, only the parts matter.
std::string_view built_in_format(std::size_t id) {
  constexpr std::string_view first[] = {"@", "0",  "0.00",  "#,##0",    "#,##0.00", "",  "",   "",
                                        "",  "0%", "0.00%", "0.00E+00", "",         "",  "d",  "d",
                                        "d", "d",  "h",     "s",        "h",        "s", "d h"};
  if (id < std::size(first) && !first[id].empty()) return first[id];
  if (id >= 37 && id <= 40) return id < 39 ? "#,##0;(#,##0)" : "#,##0.00;(#,##0.00)";
  return id == 49 ? "@" : unknown_format;
}

Error workbook_above(std::size_t limit, const char* what) {
  return {Errc::limit_exceeded,
          fmt::format("the workbook has more than {} {}; save the notes as CSV", limit, what)};
}

/// Finds the parts of the sheets, the strings and the styles.
struct WorkbookRelations final : PartHandler {
  Status begin(std::string_view name, const XmlAttributes& attributes) override {
    if (name != "Relationship" || attributes.get("TargetMode") == "External") return {};
    constexpr std::size_t longest = 1024;
    const std::string_view id = attributes.get("Id"), target = attributes.get("Target");
    if (id.size() + target.size() > longest) return workbook_above(longest, "bytes in a link");
    std::string part =
        (std::filesystem::path{"/xl"} / target).lexically_normal().string().substr(1);
    // Strict and transitional files differ in the start of the type only.
    const std::string_view type = attributes.get("Type");
    if (type.ends_with("/worksheet")) {
      if (sheets.size() == max_sheets) return workbook_above(max_sheets, "sheets");
      sheets.emplace(id, std::move(part));
    } else if (type.ends_with("/sharedStrings")) {
      strings = std::move(part);
    } else if (type.ends_with("/styles")) {
      styles = std::move(part);
    }
    return {};
  }

  std::unordered_map<std::string, std::string> sheets;
  std::string strings, styles;
};

struct WorkbookSheetList final : PartHandler {
  WorkbookSheetList(const WorkbookRelations& links, std::vector<Sheet>& list)
      : relations{links}, sheets{list} {}

  Status begin(std::string_view name, const XmlAttributes& attributes) override {
    if (name == "workbookPr") counts_from_1904 = has_word("1 true", attributes.get("date1904"));
    if (name != "sheet") return {};
    if (sheets.size() == max_sheets) return workbook_above(max_sheets, "sheets");
    constexpr std::size_t longest_name = 256;
    const std::string_view state = attributes.get("state");
    Sheet sheet{std::string{attributes.get("name").substr(0, longest_name)},
                {},
                state == "hidden" || state == "veryHidden"};
    decode_cell_escapes(sheet.name);
    const auto part = relations.sheets.find(std::string{attributes.get("id")});
    if (part != relations.sheets.end()) sheet.part = lower(part->second);
    if (!sheet.part.empty() && std::ranges::count(sheets, sheet.part, &Sheet::part) > 0) {
      return Error{Errc::malformed, "two sheets have the same content; save the workbook again"};
    }
    sheets.push_back(std::move(sheet));
    return {};
  }

  const WorkbookRelations& relations;
  std::vector<Sheet>& sheets;
  bool counts_from_1904 = false;
};

struct WorkbookStrings final : PartHandler {
  explicit WorkbookStrings(Workbook& workbook) : book{workbook} {}

  Status begin(std::string_view name, const XmlAttributes& /*attributes*/) override {
    rich.begin(name);
    return {};
  }
  Status text(std::string_view piece) override { return rich.add(piece, string); }
  Status end(std::string_view name) override {
    rich.end(name);
    if (name != "si") return {};
    if (book.string_ends.size() == max_shared_strings) {
      return workbook_above(max_shared_strings, "different texts");
    }
    if (book.strings.size() + string.size() > max_shared_string_bytes) {
      return workbook_above(max_shared_string_bytes, "bytes of text");
    }
    book.strings.append(string);
    book.string_ends.push_back(static_cast<std::uint32_t>(book.strings.size()));
    string.clear();
    return {};
  }

  Workbook& book;
  RichText rich;
  std::string string;
};

struct WorkbookStyles final : PartHandler {
  explicit WorkbookStyles(Workbook& workbook) : book{workbook} {}

  Status begin(std::string_view name, const XmlAttributes& attributes) override {
    if (is_done) return {};
    is_in_cell_formats |= name == "cellXfs";
    if (book.formats.size() + book.format_ids.size() == max_cell_formats) {
      return workbook_above(max_cell_formats, "cell formats");
    }
    const std::size_t id = parse_number<std::size_t>(attributes.get("numFmtId")).value_or(0);
    constexpr std::size_t longest = 255;  // as in Excel
    const std::string_view code = attributes.get("formatCode");
    if (name == "numFmt") book.formats.emplace(id, code.size() > longest ? unknown_format : code);
    if (name == "xf" && is_in_cell_formats) book.format_ids.push_back(id);
    return {};
  }
  Status end(std::string_view name) override {
    is_done |= name == "cellXfs";
    return {};
  }

  Workbook& book;
  bool is_in_cell_formats = false;
};

}  // namespace

void RichText::begin(std::string_view name) {
  is_phonetic_ |= name == "rPh";
  is_text_ = name == "t";
}

void RichText::end(std::string_view name) {
  if (name == "rPh") is_phonetic_ = false;
  is_text_ = false;
}

Status RichText::add(std::string_view piece, std::string& text) const {
  if (!is_text_ || is_phonetic_) return {};
  if (text.size() + piece.size() > max_note_line_bytes) {
    return workbook_above(max_note_line_bytes, "bytes in a cell");
  }
  text.append(piece);
  return {};
}

Status Workbook::read_part(const std::string& part, PartHandler& handler, bool is_optional) const {
  if (is_optional && part.empty()) return {};
  auto stream = open_part(part);
  if (!stream && stream.error().code == Errc::not_found) {
    if (is_optional) return {};
    return source->at(0, {Errc::malformed, "a part of the workbook is missing; save it again"});
  }
  if (!stream) return stream.error();
  XmlReader xml{handler};
  std::string piece;
  for (bool is_more = true; is_more && !handler.is_done; piece.clear()) {
    HIPPOCRYPT_TRY(is_more, (*stream)->read_piece(piece));
    handler.bytes_read += piece.size();
    const Status status = is_more ? xml.add(piece) : xml.finish();
    if (!status && !handler.is_done) return source->at(handler.row(), status.error());
  }
  return {};
}

Result<Workbook> Workbook::open(OpenWorkbookPart open_part, const NoteSource& source) {
  Workbook book{std::move(open_part), &source};
  WorkbookRelations relations;
  HIPPOCRYPT_TRY_VOID(book.read_part("xl/_rels/workbook.xml.rels", relations));
  WorkbookSheetList sheets{relations, book.sheets};
  HIPPOCRYPT_TRY_VOID(book.read_part("xl/workbook.xml", sheets));
  if (sheets.counts_from_1904) book.first_day = 1462;
  // Some programs link to these parts without writing them.
  WorkbookStrings strings{book};
  HIPPOCRYPT_TRY_VOID(book.read_part(relations.strings, strings, true));
  WorkbookStyles styles{book};
  HIPPOCRYPT_TRY_VOID(book.read_part(relations.styles, styles, true));
  return book;
}

std::optional<std::string_view> Workbook::shared_string(std::size_t index) const {
  if (index >= string_ends.size()) return {};
  const std::size_t begin = index == 0 ? 0 : string_ends[index - 1];
  return std::string_view{strings}.substr(begin, string_ends[index] - begin);
}

std::string_view Workbook::format_of(std::size_t style) const {
  const std::size_t id = style < format_ids.size() ? format_ids[style] : 0;
  const auto own = formats.find(id);
  return own != formats.end() ? std::string_view{own->second} : built_in_format(id);
}

}  // namespace hippocrypt::notes
