#include "clinical/terms/public_table.hpp"

#include <fmt/core.h>

#include <algorithm>
#include <map>

#include "base/text.hpp"
#include "base/utf8.hpp"
#include "clinical/terms/term_files.hpp"
#include "task/notes/origin_marks.hpp"
#include "task/notes/reading/field_names.hpp"
#include "task/notes/reading/patient_id.hpp"
#include "task/notes/reading/tables/table_opener.hpp"
#include "task/survey.hpp"

namespace hippocrypt::task {
namespace {

bool is_patient_column(const std::string& name) {
  // A terminology may have a column "subject".
  return notes::rank_id_name(name).names_patient() && lower(name) != "subject";
}

/// Readers of lists differ in what they do with case and white space.
std::string cell_key(std::string_view text) {
  std::string key = lower(text);
  std::erase_if(key, [](unsigned char c) { return c <= ' '; });
  return key;
}

struct TableScan {
  std::string patient_column;
  std::map<std::string, std::set<std::string>> patients_of_text;  ///< up to few_patients of each
  notes::OriginMarks marks;

  void add_row(const std::vector<std::string>& cells, std::size_t patient) {
    if (patient >= cells.size()) return;
    const std::string id = notes::canonical_id(cells[patient], false);
    for (const std::string& cell : cells) {
      std::set<std::string>& patients = patients_of_text[cell_key(cell)];
      if (!id.empty() && patients.size() < few_patients) patients.insert(id);
    }
  }

  Status add_table(const notes::InputFile& input, const std::string& name) {
    HIPPOCRYPT_TRY(notes::TextFile file, notes::TextFile::open(input));
    const auto is_header = [](const notes::LeadingRow& row) {
      return row.cells.size() > 1 && std::ranges::any_of(row.cells, is_patient_column);
    };
    HIPPOCRYPT_TRY(const notes::OpenedTable table, open_text_table(file, is_header));
    const std::vector<std::string>& header = table.header.cells;
    const auto column = std::ranges::find_if(header, is_patient_column);
    const bool has_patients = table.is_recognized && column != header.end();
    if (has_patients) patient_column = *column;
    notes::find_origin_marks(table.leading_text, marks);
    HIPPOCRYPT_TRY_VOID(for_each_table_row(file, table, name, [&](notes::TextRows& row) {
      notes::find_origin_marks(row.written(), marks);
      if (has_patients) add_row(row.cells(), static_cast<std::size_t>(column - header.begin()));
      return Status{};
    }));
    return {};
  }
};

}  // namespace

Result<PublicTable> PublicTable::inspect(const std::filesystem::path& path) {
  PublicTable gate;
  gate.name_ = path.string();
  HIPPOCRYPT_TRY(const auto files, find_term_files(path));
  HIPPOCRYPT_TRY(const auto tables, open_term_files(files));
  TableScan scan;
  for (const notes::InputFile& table : tables) {
    const Status read = scan.add_table(table, gate.name_);
    if (!read && !scan.patient_column.empty()) return read.error();
  }
  if (!scan.marks.empty()) {
    return Error{Errc::invalid_config,
                 fmt::format("{} carries the mark of a model or of a privacy account, so its text "
                             "was taken from notes without noise and is not private, but every "
                             "party would see it; use a public list, or train with --internal",
                             gate.name_)};
  }
  gate.patient_column_ = std::move(scan.patient_column);
  for (const auto& [text, patients] : scan.patients_of_text) {
    if (patients.size() >= few_patients) gate.common_.insert(text);
  }
  return gate;
}

bool PublicTable::admits(std::string_view text) {
  if (patient_column_.empty()) return true;
  std::string key = cell_key(text);
  if (common_.contains(key)) return true;
  refused_.insert(std::move(key));
  return false;
}

std::optional<Notice> PublicTable::warning() const {
  if (patient_column_.empty()) return std::nullopt;
  return Notice::warning(
      "patient_table",
      fmt::format("{} names patients in its column '{}', and its text becomes public without "
                  "noise, so texts that fewer than {} patients have are left out ({} here); a "
                  "public list is safer",
                  name_, shown(patient_column_), few_patients, refused_.size()));
}

}  // namespace hippocrypt::task
