#pragma once
// Chooses notes by their columns, forms their cases, and gives all notes of a case its labels.

#include <map>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "clinical/registry/label_columns.hpp"
#include "clinical/registry/label_file.hpp"
#include "clinical/registry/value_map.hpp"
#include "task/notes/reading/clinical_readers.hpp"

namespace hippocrypt::notes {

class CaseReader {
 public:
  /// Both must outlive the reader.
  CaseReader(const ReadOptions& options, NoteFileReport& report)
      : options_{options}, report_{report} {}

  bool wants(std::string_view name) const;
  /// Returns the cells of a record for NoteOrigin::cells.
  std::string pack(std::span<const std::string> names, std::span<const std::string> values);
  /// Gives a note the labels in its own columns, before rows that repeat it are merged.
  void take(Note& note, NoteOrigin& origin);
  /// Returns the names of those columns, or nothing if the notes have at most one plain column.
  std::string own_label_names() const;

  /// Errors: invalid_config (a wrong option, or a column that no record had).
  Status check() const;
  /// Completes all notes, or a batch, once their IDs and splits are settled. Errors:
  /// invalid_config.
  Status settle(GatheredNotes& gathered);
  /// Writes the summary and the warnings; the last call.
  void finish();

  std::optional<LabelFile> label_file;
  ValueMap value_map;

 private:
  bool may_have_own_fields() const;
  const std::string& case_field() const;
  /// Returns the columns that case_field names, or nothing if the notes lack one or the patients.
  std::optional<std::vector<std::size_t>> case_places() const;
  void choose_notes(GatheredNotes& gathered);
  void restore_cases(GatheredNotes& gathered);
  void name_cases(GatheredNotes& gathered);
  void label_cases(GatheredNotes& gathered, JoinedLabels joined);
  /// Completes the labels of a case, and returns whether they are unknown.
  bool settle_labels(CaseLabels& all, bool is_blank_unknown);
  void warn_of_uncoded();
  void warn_of_other_cases();
  void doubt_blank_field(const std::string& field);
  void warn_of_missing_fields();

  const ReadOptions& options_;
  NoteFileReport& report_;
  CellColumns columns_;
  std::optional<LabelColumns> own_labels_;
  std::map<std::string, bool> has_value_;  // of each field that is known in any case
  bool has_written_cases_ = false, has_labels_ = false, has_several_ = false,
       has_joint_notes_ = false;
};

}  // namespace hippocrypt::notes
