#include "clinical/registry/cell_columns.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <iterator>

#include "base/trim.hpp"
#include "base/utf8.hpp"
#include "task/notes/limits.hpp"
#include "task/notes/reading/field_names.hpp"
#include "task/notes/reading/gathering/null_markers.hpp"
#include "task/notes/reading/patient_id.hpp"

namespace hippocrypt::notes {

std::string CellColumns::pack(std::span<const std::string> names,
                              std::span<const std::string> values, const Wants& wants) {
  if (!std::ranges::equal(names, last_names_)) {
    last_names_.assign(names.begin(), names.end());
    places_.clear();
    std::map<std::string, int> seen;
    for (std::size_t i = 0; i < names.size(); ++i) {
      const std::pair key{simplified(names[i]), seen[simplified(names[i])]++};
      if (names_.size() == max_columns && !columns_.contains(key)) continue;
      const auto [column, is_new] = columns_.try_emplace(key, names_.size());
      if (is_new) names_.push_back(names[i]);
      if (wants(names[i])) places_[column->second] = i;
    }
    records_.resize(names_.size());
  }
  ++all_records_;
  std::string packed;
  std::size_t last = 0;
  for (const auto& [column, place] : places_) {
    ++records_[column];
    packed.append(column - std::exchange(last, column), '\0');
    const std::string_view value = without_outer_spaces(values[place]);
    std::ranges::remove_copy(value.empty() ? " " : value, std::back_inserter(packed), '\0');
  }
  return packed;
}

Status CellColumns::check_complete(std::size_t column, std::string_view owner) const {
  if (!is_partial(column)) return {};
  return Error{
      Errc::invalid_config,
      fmt::format(
          "only some records of {} have '{}', so one patient could decide the cases of all; give "
          "it to every record, as null where it is unknown, or name the cases with --case",
          owner, shown(names_[column]))};
}

Cells CellColumns::unpack(std::string_view packed) const {
  Cells cells(names_.size());
  for (std::string_view& cell : cells) {
    if (const std::string_view own = cut_at(packed, '\0'); !own.empty())
      cell = own == " " ? "" : own;
  }
  return cells;
}

std::string joined_ids(const Cells& cells, std::span<const std::size_t> columns) {
  std::string ids;
  for (const std::size_t& column : columns) {
    if (&column != columns.data()) ids += '|';
    if (!is_null_marker(cells[column], ValueKind::id)) ids += plain_id(cells[column]);
  }
  return ids.size() < columns.size() ? std::string{} : ids;
}

}  // namespace hippocrypt::notes
