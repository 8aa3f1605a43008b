#pragma once
// Decides from names and options alone which columns join a label file to the notes.

#include <cstddef>
#include <optional>
#include <string>
#include <vector>

#include "clinical/registry/case_calendar.hpp"
#include "clinical/registry/label_columns.hpp"
#include "hippocrypt/result.hpp"

namespace hippocrypt::notes {

/// Holds places among the label file's columns, unless a name says otherwise.
struct LabelJoin {
  struct Dates {
    DateColumn of_notes, of_rows;
    CaseCalendar::Window window;
  };

  LabelColumns labels;
  std::optional<std::size_t> patient, note;
  std::vector<std::size_t> other_patients;  ///< IDs that may be the notes' instead of `patient`
  bool is_patient_alike = false;            ///< It has the name or the kind of the notes' ID.
  std::vector<std::size_t> keys, keys_of_notes;  ///< the further IDs that both sides have
  std::optional<Dates> dates;
  std::vector<std::size_t> own_ids;  ///< name the cases that `dates` find
  std::vector<std::size_t> unused;   ///< IDs and dates that may tell merged rows apart
};

/// Returns whether rows are named only by a column such as "id", which the notes may have too.
bool has_only_plain_ids(const CellColumns& table, const ReadOptions& options);

/// `report` describes the notes, and gets the keys and any doubts. Errors: invalid_config.
Result<LabelJoin> choose_join(const CellColumns& table, const CellColumns& notes,
                              const ReadOptions& options, NoteFileReport& report);

}  // namespace hippocrypt::notes
