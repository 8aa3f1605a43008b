#include "notes/reading/tables/table_header.hpp"

#include <algorithm>
#include <utility>

#include "base/trim.hpp"
#include "notes/reading/patient_id.hpp"

namespace hippocrypt::notes {
namespace {

void trim_cell(std::string& cell) { cell = without_outer_spaces(cell); }

/// Names are short and no numbers.
bool may_be_column_name(const std::string& cell) {
  constexpr std::size_t longest = 100;
  return cell.size() <= longest && cell.find('\n') == std::string::npos &&
         (cell.empty() || cell.find_first_not_of("0123456789.") != std::string::npos);
}

/// Words such as "history" and "line" also stand in the cells of notes, so they mark no header.
bool marks_header(FieldRole role) {
  return role != FieldRole::other && (role < FieldRole::line || role >= FieldRole::text);
}

std::size_t known_columns(const std::vector<std::string>& row, const FieldFinder& finder) {
  if (!std::ranges::all_of(row, may_be_column_name)) return 0;
  const auto known = static_cast<std::size_t>(std::ranges::count_if(
      row, [&](const std::string& cell) { return marks_header(finder.role_of(cell)); }));
  const auto is_weak = [&](const std::string& cell) { return finder.is_weak_column(cell); };
  return known == 0 && row.size() > 1 && std::ranges::any_of(row, is_weak) ? 1 : known;
}

/// Whether a row is a better header than one above it. A note may by chance hold one word that is
/// the name of a column, but not two in cells of their own.
bool is_better_header(const TableHeader& row, const TableHeader& above) {
  if (above.columns.empty()) return true;
  const bool is_wider = row.columns.size() > above.columns.size();
  if (row.known > above.known) return is_wider || row.known > 1;
  return above.known == 0 && above.columns.size() == 1 && is_wider;  // which was a title
}

}  // namespace

bool TableHeader::has_plain_names() const {
  const auto is_plain = [](const std::string& name) {
    // JSON Lines below a comment would be listed with their values.
    return may_be_column_name(name) && std::ranges::count(name, ' ') < 2 &&
           name.find_first_of("{\"") == std::string::npos;
  };
  return columns.size() > 1 && std::ranges::all_of(columns, is_plain);
}

void HeaderSearch::add(std::size_t line, std::vector<std::string> cells) {
  ++rows_;
  TableHeader row{line, std::move(cells), 0};
  for (std::string& cell : row.columns) trim_cell(cell);
  while (row.columns.size() > 1 && row.columns.back().empty()) row.columns.pop_back();
  row.known = known_columns(row.columns, finder_);
  if (is_better_header(row, best_)) best_ = std::move(row);
}

bool HeaderSearch::has_enough() const {
  constexpr std::size_t rows_above_notes = 20;
  return rows_ >= rows_above_notes;
}

Status take_table_row(std::vector<std::string>& cells, std::size_t line, const FieldChoice& choice,
                      NoteSource& source) {
  const std::vector<std::string>& names = source.catalogue.last_names();
  if (source.label_rows != nullptr) return source.label_rows->add(names, cells, source.report);
  Record record;
  record.side = source.side_fields.read(names, cells, source.file().path);
  const bool keeps_spaces = choice[FieldRole::line] || source.options().is_verbatim;
  for (const auto role : {FieldRole::patient, FieldRole::note, FieldRole::speciality,
                          FieldRole::split, FieldRole::text}) {
    const auto place = choice[role];
    // The spaces around a piece of a note separate it from the next one.
    if (place && !(role == FieldRole::text && keeps_spaces)) trim_cell(cells[*place]);
  }
  if (const auto patient = choice[FieldRole::patient]) {
    if (is_rounded_id(cells[*patient])) ++source.report.rounded_ids;
    cells[*patient] = plain_id(cells[*patient]);
  }
  record.values.swap(cells);
  Status status = source.take(choice, record, line);
  cells.swap(record.values);  // whose memory the next row uses
  return status;
}

}  // namespace hippocrypt::notes
