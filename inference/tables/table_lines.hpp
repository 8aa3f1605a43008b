#pragma once
// Prints a task's rows in the format of a table.

#include <cstddef>
#include <nlohmann/json.hpp>
#include <span>
#include <string>
#include <vector>

#include "inference/pipeline/note_result.hpp"
#include "inference/tables/note_table.hpp"
#include "inference/writers/table_format.hpp"

namespace hippocrypt::app {

/// Prints records that have the same fields. All that it returns is whole lines.
struct RecordPrinter {
  using Cells = std::vector<nlohmann::ordered_json>;

  TableFormat format;
  std::vector<std::string> columns = {};

  std::string header() const;
  /// Counts the record as "records".
  std::string line(const Cells& cells, task::TableCounts& counts) const;
  std::string line_of_object(const nlohmann::ordered_json& object, task::TableCounts& counts) const;
  std::string footer() const { return format.syntax == "json" ? "]\n" : ""; }
};

/// The options and the work must outlive it.
class TableLines {
 public:
  TableLines(const TableOptions& options, TableFormat format, const NoteWork& work,
             std::string model_version);

  const RecordPrinter& printer() const { return printer_; }
  /// Prints the rows of `notes`, which is empty where a row stands for a patient. NOTE_NLP takes
  /// its IDs and dates from the counts "first_id", "records" and "time".
  std::string print(std::span<const notes::Note> notes, std::span<const task::TableRow> rows,
                    task::TableCounts& counts) const;

 private:
  std::string plain_rows(std::span<const task::TableRow> rows, task::TableCounts& counts) const;
  std::string omop_rows(const notes::Note& note, const NoteResult& result,
                        task::TableCounts& counts) const;
  std::string suggestions(const notes::Note& note, const NoteResult& result,
                          task::TableCounts& counts) const;
  std::string_view text_of(const notes::Note& note) const;

  const TableOptions& options_;
  const NoteWork& work_;
  RecordPrinter printer_;
  std::string model_version_;
  std::size_t kept_;
};

}  // namespace hippocrypt::app
