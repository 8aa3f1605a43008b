#pragma once
// Gives notes their labels from a second table, which has a row for each patient or note.

#include <cstddef>
#include <optional>
#include <span>
#include <string>
#include <utility>
#include <vector>

#include "hippocrypt/result.hpp"
#include "notes/note_file.hpp"

namespace hippocrypt::notes {

class LabelFile {
 public:
  explicit LabelFile(ReadOptions options) : options_{std::move(options)} {}

  /// Takes a row or an object. Its own names alone decide how it is read. Errors: invalid_config
  /// (no column for the patient or the note, or no single one for the labels), limit_exceeded.
  Status add(std::span<const std::string> names, std::span<const std::string> values,
             NoteFileReport& report);
  /// Returns whether rows are named by a column such as "id", which the notes may have too.
  bool has_plain_ids() const { return !plain_column_.empty(); }
  /// Replaces the labels of all notes, and counts what has no partner. Errors: invalid_config (no
  /// row matches a note, or it is unclear what a column names).
  Status apply(NoteFile& file) const;

 private:
  struct Row {
    std::string patient, note;  // a plain ID stands in `note`
    std::vector<std::string> labels;
  };
  /// Says which IDs rows and notes must share.
  struct Join {
    bool by_patient = false, by_note = false;
  };
  Status choose_columns(std::span<const std::string> names);
  Result<Join> choose_join(const NoteFileReport& report) const;

  ReadOptions options_;
  std::vector<Row> rows_;
  std::string patient_column_, note_column_, plain_column_, label_column_;
  std::vector<std::string> last_names_;
  std::optional<std::size_t> patient_, note_, label_;  // places among last_names_
};

}  // namespace hippocrypt::notes
