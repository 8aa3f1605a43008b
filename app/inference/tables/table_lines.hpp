#pragma once
// Prints a pipeline's results in the format of a table.

#include <cstddef>
#include <nlohmann/json.hpp>
#include <string>
#include <vector>

#include "app/inference/tables/note_table.hpp"
#include "app/inference/writers/result_rows.hpp"
#include "app/inference/writers/table_format.hpp"
#include "clinical/writers/label_studio.hpp"
#include "clinical/writers/note_nlp.hpp"

namespace hippocrypt::app {

/// Prints records that have the same fields. All that it returns is whole lines.
struct RecordPrinter {
  TableFormat format;
  std::vector<std::string> columns = {};

  std::string header() const;
  /// Counts the record as "records".
  std::string line(const Cells& cells, TableCounts& counts) const;
  std::string line_of_object(const nlohmann::ordered_json& object, TableCounts& counts) const;
  std::string footer() const { return format.syntax == "json" ? "]\n" : ""; }
};

/// The options and the pipeline must outlive it.
class TableLines {
 public:
  /// Unless `origins` is empty, every row or suggestion carries it.
  TableLines(const TableOptions& options, TableFormat format, const Pipeline& pipeline,
             std::string model_version, std::string origins = {});

  const RecordPrinter& printer() const { return printer_; }
  const TableFormat& format() const { return printer_.format; }
  const std::string& model_version() const { return model_version_; }
  const std::string& origins() const { return rows_.mark(); }

  /// NOTE_NLP takes its IDs and dates from the counts "first_id", "records" and "time".
  std::string print(const NoteResult& result, TableCounts& counts) const;

 private:
  /// Returns how many columns follow the kept ones.
  int mark_columns() const { return format().layout.empty() && !origins().empty() ? 1 : 0; }
  std::string plain_rows(const NoteResult& result, TableCounts& counts) const;
  std::string omop_rows(const NoteResult& result, TableCounts& counts) const;
  std::string suggestions(const NoteResult& result, TableCounts& counts) const;

  const TableOptions& options_;
  const Pipeline& pipeline_;
  RecordPrinter printer_;
  std::string model_version_;
  ResultRows rows_;
  NlpSource source_ = nlp_source(pipeline_, model_version_);
  LabelingInterface project_ = LabelingInterface::of_task(pipeline_.task());
  std::size_t kept_ = options_.reading.kept_fields.size();
};

}  // namespace hippocrypt::app
