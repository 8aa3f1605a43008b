#include "inference/tables/table_lines.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <utility>

#include "base/parse.hpp"
#include "base/text.hpp"
#include "base/text_table.hpp"
#include "hippocrypt/check.hpp"
#include "inference/writers/label_studio.hpp"
#include "inference/writers/note_nlp.hpp"
#include "inference/writers/suggested_spans.hpp"
#include "notes/suggestions.hpp"
#include "notes/verbatim.hpp"

namespace hippocrypt::app {
namespace {

std::string separated_cell(const nlohmann::ordered_json& cell, const TableFormat& format) {
  if (cell.is_null()) return {};
  if (cell.is_boolean()) return cell.get<bool>() ? "yes" : "no";
  if (cell.is_number()) return cell.dump();
  const std::string text =
      cell.is_string() ? cell.get<std::string>()
                       : fmt::to_string(fmt::join(cell.get<std::vector<std::string>>(), "; "));
  // A database would store the apostrophe that protects a spreadsheet.
  std::string written = format.layout == "omop" ? csv_cell(text) : csv_text_cell(text);
  if (format.syntax == "csv") return written;
  if (written.starts_with('"')) written = written.substr(1, written.size() - 2);
  return text.find_first_of("\t\"\r\n") == std::string::npos ? written : '"' + written + '"';
}

}  // namespace

std::string RecordPrinter::header() const {
  if (format.syntax.starts_with("json")) return format.syntax == "json" ? "[\n" : "";
  task::TableCounts unused;
  return line({columns.begin(), columns.end()}, unused);
}

std::string RecordPrinter::line(const Cells& cells, task::TableCounts& counts) const {
  HIPPOCRYPT_CHECK(cells.size() == columns.size(), "a row that does not fit its table");
  if (format.syntax.starts_with("json")) {
    auto object = nlohmann::ordered_json::object();
    for (std::size_t i = 0; i < cells.size(); ++i) object[columns[i]] = cells[i];
    return line_of_object(object, counts);
  }
  ++counts["records"];
  std::string text;
  for (const nlohmann::ordered_json& cell : cells)
    text.append(separated_cell(cell, format)).push_back(format.syntax == "csv" ? ',' : '\t');
  text.back() = '\n';
  return text;
}

std::string RecordPrinter::line_of_object(const nlohmann::ordered_json& object,
                                          task::TableCounts& counts) const {
  const bool is_first = counts["records"]++ == 0;
  return fmt::format("{}{}\n", format.syntax == "json" && !is_first ? "," : "",
                     object.dump(-1, ' ', false, nlohmann::ordered_json::error_handler_t::replace));
}

TableLines::TableLines(const TableOptions& options, TableFormat format, const NoteWork& work,
                       std::string model_version)
    : options_{options},
      work_{work},
      printer_{std::move(format)},
      model_version_{std::move(model_version)},
      kept_{options.reading.kept_fields.size()} {
  std::vector<std::string>& columns = printer_.columns;
  if (printer_.format.layout == "omop") {
    columns.assign(note_nlp_columns.begin(), note_nlp_columns.end());
  } else if (printer_.format.is_for_annotators()) {
    columns = {"patient_id", "note_id", "text", "label", notes::suggesting_model_field};
  } else {
    columns.emplace_back("patient");
    if (work.has_note_column) columns.emplace_back("note");
    columns.insert(columns.end(), work.columns.begin(), work.columns.end());
  }
  for (std::string name : options.reading.kept_fields) {
    while (std::ranges::count(columns, name) > 0) name.insert(0, "input_");
    columns.push_back(std::move(name));
  }
}

std::string TableLines::print(std::span<const notes::Note> notes,
                              std::span<const task::TableRow> rows,
                              task::TableCounts& counts) const {
  const std::string& layout = printer_.format.layout;
  if (layout.empty() && !options_.min_uncertainty) return plain_rows(rows, counts);
  std::string text;
  for (const notes::Note& note : notes) {
    std::size_t size = 0;
    while (size < rows.size() && rows[size].note == &note) ++size;
    const auto own = rows.first(size);
    rows = rows.subspan(size);
    NoteResult result = note_result(work_, own);
    if (!work_.task.assertions.empty() && (layout == "brat" || layout == "label-studio"))
      std::ranges::for_each(result.mentions, &NoteMention::make_attributes);
    if (task::as_in_table(1 - result.confidence) < options_.min_uncertainty.value_or(0)) {
      ++counts["certain"];
    } else if (layout.empty()) {
      text += plain_rows(own, counts);
    } else {
      text +=
          layout == "omop" ? omop_rows(note, result, counts) : suggestions(note, result, counts);
    }
  }
  return text;
}

std::string TableLines::plain_rows(std::span<const task::TableRow> rows,
                                   task::TableCounts& counts) const {
  std::string text;
  for (const task::TableRow& row : rows) {
    RecordPrinter::Cells cells;
    cells.emplace_back(row.note->patient_id);
    if (work_.has_note_column) cells.emplace_back(row.note->note_id);
    cells.insert(cells.end(), row.cells.begin(), row.cells.end());
    for (nlohmann::ordered_json& cell : cells) {
      for (auto& part : cell) {  // A single value is a range of one.
        if (part.is_number_float()) part = task::as_in_table(part.get<double>());
      }
    }
    for (std::size_t i = 0; i < kept_; ++i) cells.emplace_back(row.note->kept->at(i));
    text += printer_.line(cells, counts);
  }
  return text;
}

std::string_view TableLines::text_of(const notes::Note& note) const {
  std::string_view text = notes::own_text_of(note, kept_);
  if (!note.prompt.empty() && text.ends_with(notes::facts_question))
    text.remove_suffix(notes::facts_question.size());
  return text;
}

std::string TableLines::omop_rows(const notes::Note& note, const NoteResult& result,
                                  task::TableCounts& counts) const {
  const std::vector<NoteNlpRow> rows =
      note_nlp_rows(result, text_of(note), parse_number<std::int64_t>(note.note_id).value_or(0),
                    counts["first_id"] + counts["records"],
                    {model_version_, static_cast<std::int64_t>(counts["time"])});
  std::string text;
  for (const NoteNlpRow& row : rows)
    text += printer_.line(RecordPrinter::Cells(row.begin(), row.end()), counts);
  return text;
}

std::string TableLines::suggestions(const notes::Note& note, const NoteResult& result,
                                    task::TableCounts& counts) const {
  const std::string_view text = text_of(note);
  if (after_spaces(text).empty()) return {};
  nlohmann::ordered_json record{
      {"patient_id", note.patient_id}, {"note_id", note.note_id}, {"text", text}};
  for (std::size_t i = 0; i < kept_; ++i)
    record[printer_.columns[printer_.columns.size() - kept_ + i]] = note.kept->at(i);
  if (printer_.format.layout == "brat") {
    record["label"] = brat_annotations(result, text);
  } else if (printer_.format.layout == "doccano") {
    record["label"] = doccano_labels(result, text, work_.task.labels.empty());
  } else {
    record[notes::suggesting_model_field] = model_version_;
    record = {{"data", record},
              {"predictions",
               nlohmann::ordered_json::array({label_studio_prediction(result, model_version_)})}};
  }
  return printer_.line_of_object(record, counts);
}

}  // namespace hippocrypt::app
