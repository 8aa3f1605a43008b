#pragma once
// A second table with the labels of notes, cases or patients, and the rows that each note matches.

#include <cstddef>
#include <cstdint>
#include <map>
#include <span>
#include <string>
#include <utility>
#include <vector>

#include "clinical/registry/cell_columns.hpp"
#include "hippocrypt/result.hpp"
#include "task/notes/case_value.hpp"
#include "task/notes/read_options.hpp"
#include "task/notes/reading/gathering/gathered_notes.hpp"

namespace hippocrypt::notes {

struct JoinedLabels {
  std::vector<CaseLabels> groups;            ///< the labels of all rows with the same keys
  std::vector<std::uint32_t> group_of_note;  ///< no_number: no row matches
};

class LabelFile {
 public:
  explicit LabelFile(ReadOptions options) : options_{std::move(options)} {}

  /// Takes a row or an object. Errors: limit_exceeded.
  Status add(std::span<const std::string> names, std::span<const std::string> values,
             std::size_t line);
  const ReadOptions& options() const { return options_; }
  const std::vector<std::string>& columns() const { return columns_.names(); }
  /// Returns whether rows are named by a column such as "id", which the notes may have too.
  bool has_plain_ids() const;
  /// Gives the notes the IDs of their cases, and reports what has no partner. It frees the rows.
  /// Errors: invalid_config (no row matches a note, or it is unclear what a column holds).
  Result<JoinedLabels> join(GatheredNotes& gathered, const CellColumns& of_notes,
                            NoteFileReport& report);

 private:
  struct Matcher;
  struct Row {
    std::size_t end;  // in cells_
    std::uint32_t line, group = no_number;
  };
  Cells cells_of(std::size_t row) const;
  bool wants(std::string_view name);

  ReadOptions options_;
  CellColumns columns_;
  std::map<std::string, bool, std::less<>> is_wanted_;  // The rows may differ in their columns.
  std::string cells_;
  std::vector<Row> rows_;
};

}  // namespace hippocrypt::notes
