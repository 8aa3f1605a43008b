#include "clinical/registry/value_map.hpp"

#include <fmt/format.h>

#include "base/file.hpp"
#include "base/text.hpp"
#include "base/text_table.hpp"
#include "base/utf8.hpp"
#include "task/notes/reading/field_names.hpp"
#include "task/notes/reading/patient_id.hpp"
#include "task/notes/reading/tables/table_opener.hpp"

namespace hippocrypt::notes {
namespace {

/// A spreadsheet may have changed the case of a cell, or written 2 as 2.0.
std::string spelling_key(std::string_view spelling) {
  return lower(plain_id(without_outer_spaces(spelling)));
}

}  // namespace

Result<ValueMap> ValueMap::read(const std::string& path, const Decoding& decoding) {
  constexpr std::size_t most_bytes = std::size_t{16} << 20;
  if (!is_there(path)) {
    return Error{Errc::not_found, path +
                                      " does not exist; `hippocrypt study accept` and `hippocrypt "
                                      "plan` write a proposal to a missing value map"};
  }
  HIPPOCRYPT_TRY(const InputFile input, InputFile::from_path(path));
  HIPPOCRYPT_TRY(TextFile file, TextFile::open(input, decoding, most_bytes));
  const auto is_header = [](const LeadingRow& row) {
    return place_of_field(row.cells, "spelling") && place_of_field(row.cells, "value");
  };
  HIPPOCRYPT_TRY(const OpenedTable table, open_text_table(file, is_header));
  if (!table.is_recognized) {
    return Error{
        Errc::malformed,
        path + " is no value map; save it as CSV with the columns field, spelling and value"};
  }
  ValueMap map;
  const auto add_row = [&](const TextRows& row) -> Status {
    const std::vector<std::string> cells = without_formula_guards(row.cells());
    const auto cell = [&](const char* name) {
      const std::size_t place = place_of_field(table.header.cells, name).value_or(cells.size());
      return place < cells.size() ? without_outer_spaces(cells[place]) : std::string_view{};
    };
    if (cell("spelling").empty()) return {};
    auto& by_field = map.values_[spelling_key(cell("spelling"))];
    if (by_field.emplace(simplified(cell("field")), cell("value")).first->second == cell("value"))
      return {};
    return Error{Errc::malformed, fmt::format("an earlier row gives '{}' another value; keep one",
                                              shown(cell("spelling")))};
  };
  HIPPOCRYPT_TRY_VOID(for_each_table_row(file, table, path, add_row));
  return map;
}

std::string ValueMap::table_of(std::span<const ValueSpelling> rows) {
  std::string table = "field,spelling,value,cases\n";
  for (const ValueSpelling& row : rows) {
    table += fmt::format("{},{},{},{}\n", csv_text_cell(row.field), csv_text_cell(row.spelling),
                         csv_text_cell(row.value), row.cases);
  }
  return table;
}

bool ValueMap::apply(std::vector<std::string>& labels, bool has_fields) const {
  if (values_.empty()) return false;
  bool has_any = false;
  for (std::string& label : std::exchange(labels, {})) {
    const std::size_t begin = has_fields ? label.find('=') + 1 : 0;
    const auto known = values_.find(spelling_key(label.substr(begin)));
    if (known != values_.end()) {
      const auto& by_field = known->second;
      auto own =
          begin > 0 ? by_field.find(simplified(label.substr(0, begin - 1))) : by_field.begin();
      if (own == by_field.end()) own = by_field.find("");
      has_any |= own != by_field.end();
      if (own != by_field.end() && own->second.empty()) continue;
      if (own != by_field.end()) label.replace(begin, label.npos, own->second);
    }
    labels.push_back(std::move(label));
  }
  return has_any;
}

}  // namespace hippocrypt::notes
