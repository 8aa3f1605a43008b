#include "federation/client/data/withdrawn_rows.hpp"

#include <algorithm>
#include <fstream>
#include <nlohmann/json.hpp>
#include <ranges>

#include "base/file.hpp"
#include "base/text_table.hpp"
#include "base/utf8.hpp"
#include "task/notes/reading/field_names.hpp"
#include "task/notes/reading/file_formats.hpp"
#include "task/notes/reading/json_fields.hpp"
#include "task/notes/reading/tables/table_opener.hpp"

namespace hippocrypt::federation {
namespace {

/// Returns the field that the option names, on either side of "NOTES=TABLE", or else the one that
/// the reader prefers.
std::optional<std::size_t> place_of_patient(std::span<const std::string> names,
                                            std::string_view option) {
  for (const auto given : std::views::split(option, '=')) {
    if (const auto place = notes::place_of_field(names, std::string_view{given})) return place;
  }
  const auto best = std::ranges::min_element(names, {}, notes::rank_id_name);
  if (best == names.end() || !notes::rank_id_name(*best).names_patient()) return std::nullopt;
  return best - names.begin();
}

/// Returns the row's patient ID, or an empty text.
std::string patient_of_row(const std::string& line, std::string_view option) {
  const std::string text = notes::as_strict_json(replace_invalid_utf8(line).text);
  const auto row = nlohmann::json::parse(text, nullptr, false);
  if (!row.is_object()) return {};
  std::vector<std::string> names;
  for (const auto& field : row.items()) names.push_back(field.key());
  const auto place = place_of_patient(names, option);
  if (!place) return {};
  const nlohmann::json& id = row.at(names[*place]);
  return id.is_string() ? id.get<std::string>() : id.dump();
}

Error unreadable_rows(const std::filesystem::path& file) {
  return {Errc::io, file.string() + " cannot be read; check its permissions"};
}

Result<WithdrawnRows> withdrawn_json_rows(const std::filesystem::path& file,
                                          const std::string& patient_option,
                                          const WithdrawnPatients& withdrawn) {
  WithdrawnRows found;
  std::ifstream lines{file, std::ios::binary};
  std::size_t number = 1;
  for (std::string line; std::getline(lines, line); ++number) {
    const std::string id = patient_of_row(line, patient_option);
    found.has_patient_field |= !id.empty();
    found.has_rows_without_id |= id.empty();
    if (withdrawn.has_id(id)) found.lines.insert(number);
  }
  if (!lines.eof()) return unreadable_rows(file);
  return found;
}

Result<WithdrawnRows> withdrawn_table_rows(notes::TextFile& file, const notes::ReadOptions& reading,
                                           const WithdrawnPatients& withdrawn) {
  const auto is_header = [&reading](const notes::LeadingRow& row) {
    return row.cells.size() > 1 && place_of_patient(row.cells, reading.patient).has_value();
  };
  notes::TableDialect dialect;
  HIPPOCRYPT_TRY(dialect.quotes, notes::table_quotes_of(reading));
  HIPPOCRYPT_TRY(const auto table, notes::open_text_table(file, is_header, dialect));
  const auto column = place_of_patient(table.header.cells, reading.patient);
  if (!table.is_recognized || !column) return WithdrawnRows{};
  WithdrawnRows found{.line_end = table.dialect.line_end, .has_patient_field = true};
  const auto take = [&, place = *column](notes::TextRows& row) -> Status {
    // Otherwise a part of a patient's row could stay behind.
    if (row.cells().size() != table.header.cells.size())
      return Error{Errc::malformed, "this row does not have one cell for each column"};
    const std::vector<std::string> cells = without_formula_guards(std::move(row.cells()));
    const std::string_view id = without_outer_spaces(cells[place]);
    if (id.contains("\uFFFD")) found.has_patient_field = false;
    found.has_rows_without_id |= id.empty();
    if (withdrawn.has_id(id))
      found.lines.insert_range(std::views::iota(row.line(), row.last_line() + 1));
    return {};
  };
  HIPPOCRYPT_TRY_VOID(notes::for_each_table_row(file, table, "the table", take));
  return found;
}

}  // namespace

Result<WithdrawnRows> find_withdrawn_rows(const std::filesystem::path& file,
                                          const notes::ReadOptions& reading,
                                          const WithdrawnPatients& withdrawn) {
  if (file.extension() == ".jsonl") return withdrawn_json_rows(file, reading.patient, withdrawn);
  HIPPOCRYPT_TRY(auto input, notes::InputFile::from_path(file));
  // A patient's rows must go even if the encoding is unknown. They are removed as lines of bytes.
  auto text = notes::TextFile::open(std::move(input), {notes::decoding_of(reading).encoding, true});
  if (!text || !notes::extends_ascii(text->encoding())) return WithdrawnRows{};
  const notes::NoteFormat format = notes::find_format(*text);
  if (format == notes::NoteFormat::json_lines)
    return withdrawn_json_rows(file, reading.patient, withdrawn);
  if (format != notes::NoteFormat::table) return WithdrawnRows{};
  const auto rows = withdrawn_table_rows(*text, reading, withdrawn);
  // A table whose rows cannot be told apart counts as a file of another format.
  return rows ? *rows : WithdrawnRows{};
}

Status remove_rows(const std::filesystem::path& file, const WithdrawnRows& rows) {
  std::ifstream lines{file, std::ios::binary};
  HIPPOCRYPT_TRY(AtomicFile kept, AtomicFile::create(file, Readers::owner));
  std::size_t number = 1;
  for (std::string line; std::getline(lines, line, rows.line_end); ++number) {
    if (!rows.lines.contains(number))
      HIPPOCRYPT_TRY_VOID(kept.append(as_bytes(line += rows.line_end)));
  }
  if (!lines.eof()) return unreadable_rows(file);
  return kept.commit();
}

}  // namespace hippocrypt::federation
