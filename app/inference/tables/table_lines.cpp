#include "app/inference/tables/table_lines.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

#include "base/parse.hpp"
#include "base/text.hpp"
#include "base/text_table.hpp"
#include "clinical/writers/suggested_spans.hpp"
#include "hippocrypt/check.hpp"
#include "task/notes/suggestions.hpp"

namespace hippocrypt::app {
namespace {

std::string separated_cell(const nlohmann::ordered_json& cell, const TableFormat& format) {
  std::string text = cell_text(cell);
  if (!cell.is_string() && !cell.is_array()) return text;
  // A database would store the apostrophe that protects a spreadsheet.
  std::string written = format.layout == "omop" ? csv_cell(text) : csv_text_cell(text);
  if (format.syntax == "csv") return written;
  if (written.starts_with('"')) written = written.substr(1, written.size() - 2);
  return text.find_first_of("\t\"\r\n") == std::string::npos ? written : '"' + written + '"';
}

/// Returns whether a row's patient and notes do not name its case already.
bool names_cases(const TableOptions& options) {
  const notes::ReadOptions& reading = options.reading;
  const auto& field = reading.case_field.empty() ? reading.asked.case_field : reading.case_field;
  return options.per == "case" && (field != "patient" || !reading.label_file.empty());
}

std::string note_ids(const NoteResult& result) {
  std::string ids = result.note->note_id;
  for (std::size_t i = 1; i < result.case_notes.size(); ++i)
    ids += "; " + result.case_notes[i]->note_id;
  return ids;
}

}  // namespace

std::string RecordPrinter::header() const {
  if (format.syntax.starts_with("json")) return format.syntax == "json" ? "[\n" : "";
  TableCounts unused;
  return line({columns.begin(), columns.end()}, unused);
}

std::string RecordPrinter::line(const Cells& cells, TableCounts& counts) const {
  HIPPOCRYPT_CHECK(cells.size() == columns.size(), "a row that does not fit its table");
  if (format.syntax.starts_with("json")) return line_of_object(row_object(columns, cells), counts);
  ++counts["records"];
  std::string text;
  for (const nlohmann::ordered_json& cell : cells)
    text.append(separated_cell(cell, format)).push_back(format.syntax == "csv" ? ',' : '\t');
  text.back() = '\n';
  return text;
}

std::string RecordPrinter::line_of_object(const nlohmann::ordered_json& object,
                                          TableCounts& counts) const {
  const bool is_first = counts["records"]++ == 0;
  return fmt::format("{}{}\n", format.syntax == "json" && !is_first ? "," : "",
                     object.dump(-1, ' ', false, nlohmann::ordered_json::error_handler_t::replace));
}

TableLines::TableLines(const TableOptions& options, TableFormat format, const Pipeline& pipeline,
                       std::string model_version, std::string origins)
    : options_{options},
      pipeline_{pipeline},
      printer_{std::move(format)},
      model_version_{std::move(model_version)},
      rows_{pipeline,
            {.per_window = options.per == "window",
             .kept_fields = options.reading.kept_fields.size(),
             .mark = std::move(origins)}} {
  if (!options.min_uncertainty) source_.mark = rows_.mark();
  std::vector<std::string>& columns = printer_.columns;
  if (printer_.format.layout == "omop") {
    columns.assign(note_nlp_columns.begin(), note_nlp_columns.end());
  } else if (printer_.format.is_for_annotators()) {
    columns = {"patient_id", "note_id", "text", "label", notes::suggesting_model_field};
  } else {
    columns = {"patient"};
    if (names_cases(options_)) columns.emplace_back("case");
    if (options_.per != "patient") columns.emplace_back("note");
    columns.insert(columns.end(), rows_.columns().begin(), rows_.columns().end());
  }
  for (std::string name : options_.reading.kept_fields) {
    while (std::ranges::count(columns, name) > 0) name.insert(0, "input_");
    columns.insert(columns.end() - mark_columns(), std::move(name));
  }
}

std::string TableLines::print(const NoteResult& result, TableCounts& counts) const {
  if (as_in_table(1 - result.confidence) < options_.min_uncertainty.value_or(0)) {
    ++counts["certain"];
    return {};
  }
  if (format().layout.empty()) return plain_rows(result, counts);
  return format().layout == "omop" ? omop_rows(result, counts) : suggestions(result, counts);
}

std::string TableLines::plain_rows(const NoteResult& result, TableCounts& counts) const {
  std::string text;
  for (Cells& row : rows_.rows(result)) {
    if (options_.per != "patient") row.emplace(row.begin(), note_ids(result));
    if (names_cases(options_)) row.emplace(row.begin(), result.note->case_id);
    row.emplace(row.begin(), result.note->patient_id);
    for (std::size_t i = 0; i < kept_; ++i)
      row.emplace(row.end() - mark_columns(), result.note->kept->at(i));
    text += printer_.line(row, counts);
  }
  return text;
}

std::string TableLines::omop_rows(const NoteResult& result, TableCounts& counts) const {
  const std::vector<NoteNlpRow> rows = note_nlp_rows(
      result, parse_number<std::int64_t>(result.note->note_id).value_or(0),
      counts["first_id"] + counts["records"], source_, static_cast<std::int64_t>(counts["time"]));
  std::string text;
  for (const NoteNlpRow& row : rows) text += printer_.line(Cells(row.begin(), row.end()), counts);
  return text;
}

std::string TableLines::suggestions(const NoteResult& result, TableCounts& counts) const {
  if (after_spaces(result.text).empty()) return {};
  const notes::Note& note = *result.note;
  nlohmann::ordered_json record{
      {"patient_id", note.patient_id}, {"note_id", note.note_id}, {"text", result.text}};
  for (std::size_t i = 0; i < kept_; ++i)
    record[printer_.columns[printer_.columns.size() - kept_ + i]] = note.kept->at(i);
  if (format().layout != "brat") record[notes::origin_field] = origins();
  if (format().layout == "brat") {
    record["label"] = brat_annotations(result, !pipeline_.task().assertions.empty());
  } else if (format().layout == "doccano" && !pipeline_.task().links.empty()) {
    record.update(doccano_relations(result));
  } else if (format().layout == "doccano") {
    record["label"] = doccano_labels(result, !pipeline_.classifies());
  } else {
    record[notes::suggesting_model_field] = model_version_;
    const auto prediction = label_studio_prediction(result, model_version_, project_);
    record = {{"data", record}, {"predictions", nlohmann::ordered_json::array({prediction})}};
  }
  return printer_.line_of_object(record, counts);
}

}  // namespace hippocrypt::app
