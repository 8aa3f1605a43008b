#include "clinical/terms/public_table.hpp"

#include <fmt/core.h>

#include <algorithm>
#include <tuple>

#include "base/text.hpp"
#include "base/utf8.hpp"
#include "clinical/terms/term_files.hpp"
#include "task/notes/origin_marks.hpp"
#include "task/notes/reading/field_names.hpp"
#include "task/notes/reading/tables/table_opener.hpp"

namespace hippocrypt::task {
namespace {

bool is_patient_column(const std::string& name) {
  // A terminology may have a column "subject".
  return notes::rank_id_name(name).names_patient() && lower(name) != "subject";
}

struct TableScan {
  std::string patient_column;
  notes::OriginMarks marks;

  Status add_table(const notes::InputFile& input, const std::string& name,
                   const std::string& encoding) {
    HIPPOCRYPT_TRY(notes::TextFile file, notes::TextFile::open(input, {encoding, true}));
    const auto is_header = [](const notes::LeadingRow& row) {
      return row.cells.size() > 1 && std::ranges::any_of(row.cells, is_patient_column);
    };
    HIPPOCRYPT_TRY(const notes::OpenedTable table, open_text_table(file, is_header));
    const std::vector<std::string>& header = table.header.cells;
    const auto column = std::ranges::find_if(header, is_patient_column);
    if (table.is_recognized && column != header.end()) patient_column = *column;
    notes::find_origin_marks(table.leading_text, marks);
    HIPPOCRYPT_TRY_VOID(for_each_table_row(file, table, name, [&](notes::TextRows& row) {
      notes::find_origin_marks(row.written(), marks);
      return Status{};
    }));
    return {};
  }
};

}  // namespace

Status check_table_is_public(const std::filesystem::path& path, const std::string& encoding) {
  HIPPOCRYPT_TRY(const auto files, find_term_files(path));
  HIPPOCRYPT_TRY(const auto tables, open_term_files(files));
  TableScan scan;
  for (const notes::InputFile& table : tables)
    std::ignore = scan.add_table(table, path.string(), encoding);
  if (scan.marks.empty() && scan.patient_column.empty()) return {};
  const std::string evidence =
      scan.marks.empty() ? "names patients in its column '" + shown(scan.patient_column) + "'"
                         : "carries the mark of a model or of a privacy account";
  return Error{Errc::invalid_config,
               fmt::format("{} {}, so its text was taken from notes without noise and is not "
                           "private, but every party would see it; use a public list, or train "
                           "with --internal",
                           path.string(), evidence)};
}

}  // namespace hippocrypt::task
