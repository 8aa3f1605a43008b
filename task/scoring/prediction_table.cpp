#include "task/scoring/prediction_table.hpp"

#include <fmt/format.h>

#include <charconv>

#include "base/text.hpp"
#include "base/text_table.hpp"
#include "base/trim.hpp"
#include "task/config/task_config.hpp"
#include "task/notes/reading/json_fields.hpp"
#include "task/notes/reading/tables/table_opener.hpp"
#include "task/notes/words.hpp"

namespace hippocrypt::task {
namespace {

constexpr std::size_t most_prediction_columns = notes::max_columns + most_head_labels;

Result<std::size_t> prediction_column(PredictionTable& table, const std::string& name) {
  const auto [place, is_new] = table.places.emplace(name, table.columns.size());
  if (is_new) table.columns.push_back(name);
  if (table.columns.size() <= most_prediction_columns) return place->second;
  return Error{Errc::limit_exceeded, fmt::format("more than {} columns", most_prediction_columns)};
}

/// A written answer stays JSON, as its reference does. Any other list becomes the texts of a cell.
Result<std::string> json_cell_text(notes::JsonField field, bool keeps_json) {
  if (field.type == notes::JsonType::null) return std::string{};
  if (keeps_json || !field.is_nested()) return std::move(field.value);
  std::string text;
  if (field.type == notes::JsonType::object) return text;
  HIPPOCRYPT_TRY(const auto elements, notes::split_json(field.value));
  for (const notes::JsonField& one : elements) {
    if (one.type != notes::JsonType::null && !one.is_nested())
      text.append(text.empty() ? "" : list_separator).append(one.value);
  }
  return text;
}

Status read_json_predictions(notes::TextFile& file, bool has_written_answers,
                             PredictionTable& table) {
  notes::LineReader lines{file};
  for (;;) {
    HIPPOCRYPT_TRY(const bool has_line, lines.next());
    if (!has_line) return {};
    // In a list, each line has one object between the list's brackets and commas.
    constexpr std::string_view of_list = "[], \t\r";
    const std::string_view line =
        lines.line().substr(0, lines.line().find_last_not_of(of_list) + 1);
    if (line.empty()) continue;
    auto fields = notes::split_json(line.substr(line.find_first_not_of(of_list)));
    if (!fields) {
      return Error{Errc::malformed, fmt::format("line {} is not a JSON object", lines.number())};
    }
    PredictionRow row{lines.number(), {}};
    for (notes::JsonField& field : *fields) {
      HIPPOCRYPT_TRY(const std::size_t place, prediction_column(table, field.name));
      if (place >= row.cells.size()) row.cells.resize(place + 1);
      const bool keeps_json = has_written_answers && field.name == "answer";
      HIPPOCRYPT_TRY(row.cells[place], json_cell_text(std::move(field), keeps_json));
    }
    table.rows.push_back(std::move(row));
  }
}

Status read_csv_predictions(notes::TextFile& file, PredictionTable& table) {
  const auto is_header = [](const notes::LeadingRow& row) {
    return std::ranges::any_of(row.cells, [](const std::string& name) {
      return notes::has_word("patient patient_id note note_id", lower(name));
    });
  };
  HIPPOCRYPT_TRY(const auto opened,
                 open_text_table(file, is_header, {.most_columns = most_prediction_columns}));
  table.columns = without_formula_guards(opened.header.cells);
  for (std::size_t i = 0; i < table.columns.size(); ++i) {
    if (!table.columns[i].empty() && !table.places.emplace(table.columns[i], i).second)
      return Error{Errc::malformed, table.path + ": two columns have the same name"};
  }
  // A header may be in capitals.
  for (std::size_t i = 0; i < table.columns.size(); ++i) {
    if (!table.columns[i].empty()) table.places.emplace(lower(table.columns[i]), i);
  }
  const auto add_row = [&table](const notes::TextRows& row) -> Status {
    if (row.cells().size() != table.columns.size()) {
      return Error{Errc::malformed, fmt::format("the row has {} cells, but there are {} columns",
                                                row.cells().size(), table.columns.size())};
    }
    table.rows.push_back({row.line(), without_formula_guards(row.cells())});
    return {};
  };
  HIPPOCRYPT_TRY_VOID(for_each_table_row(file, opened, table.path, add_row));
  return {};
}

Status join_predictions(const ScoredNotes& scored, PredictionTable& table) {
  const auto has = [&table](const std::string& name) { return table.places.contains(name); };
  const std::string patient = has("patient") ? "patient" : "patient_id";
  const std::string note = has("note") ? "note" : "note_id";
  if (table.rows.empty()) return {};
  if (!has(patient) && !has(note)) {
    return Error{Errc::malformed, "no column is called patient or note, so rows cannot be joined"};
  }
  table.is_by_patient = !has(note);
  std::map<NoteKey, std::vector<std::size_t>> named;
  for (std::size_t i = 0; i < scored.keys.size(); ++i) {
    const NoteKey& key = scored.keys[i];
    auto& same = named[{has(patient) ? key.first : "", has(note) ? key.second : ""}];
    same.push_back(i);
    if (same.size() > 1 && (has(note) || key.first.empty())) {
      return Error{
          Errc::mismatch,
          "two scored notes have the same IDs in the table's columns; give each note its own "
          "ID, give the table the columns patient and note, and name one file with --data"};
    }
  }
  for (PredictionRow& row : table.rows) {
    const auto add = [&](std::string_view id) {
      const auto found = named.find(NoteKey{without_outer_spaces(table.cell(row, patient)), id});
      if (found != named.end()) std::ranges::copy(found->second, std::back_inserter(row.notes));
    };
    std::string_view ids = without_outer_spaces(table.cell(row, note));
    add(ids);
    if (!row.notes.empty()) continue;
    while (!ids.empty()) add(after_spaces(cut_at(ids, list_separator.front())));
    table.is_by_case |= row.notes.size() > 1;
  }
  table.other_rows =
      std::erase_if(table.rows, [](const PredictionRow& row) { return row.notes.empty(); });
  if (!table.rows.empty()) return {};
  return Error{Errc::mismatch,
               "no row has the patient and the note ID of a scored note; read the notes with the "
               "flags that the table was written with"};
}

}  // namespace

Result<PredictionTable> PredictionTable::read(const std::string& path, const ScoredNotes& scored,
                                              const notes::Decoding& decoding,
                                              bool has_written_answers) {
  HIPPOCRYPT_TRY(auto input, notes::InputFile::from_path(path));
  HIPPOCRYPT_TRY(auto file, notes::TextFile::open(std::move(input), decoding));
  PredictionTable table{path};
  const bool is_json = after_spaces(file.start()).find_first_of("{[") == 0;
  if (!is_json) HIPPOCRYPT_TRY_VOID(read_csv_predictions(file, table));
  Status status = is_json ? read_json_predictions(file, has_written_answers, table) : Status{};
  if (status) status = join_predictions(scored, table);
  if (!status) return status.error().with_detail(path + ": " + status.error().detail);
  return table;
}

std::string_view PredictionTable::cell(const PredictionRow& row, const std::string& column) const {
  const auto place = places.find(column);
  if (place == places.end() || place->second >= row.cells.size()) return {};
  return row.cells[place->second];
}

Result<std::optional<double>> PredictionTable::number(const PredictionRow& row,
                                                      const std::string& column,
                                                      double most) const {
  const std::string_view text = without_outer_spaces(cell(row, column));
  if (text.empty()) return std::optional<double>{};
  double value = -1;
  const char* const end = text.data() + text.size();
  if (std::from_chars(text.data(), end, value).ptr == end && value >= 0 && value <= most) {
    return std::optional{value};
  }
  return error_at(row, fmt::format("{} must be a number from 0 to {}", column, most));
}

Error PredictionTable::error_at(const PredictionRow& row, const std::string& sentence) const {
  return {Errc::malformed, fmt::format("{}:{}: {}", path, row.line, sentence)};
}

}  // namespace hippocrypt::task
