#pragma once
// What only all records of a file show, and what changes each of its notes.

namespace hippocrypt::notes {

struct FileTraits {
  bool has_prose_for_patients = false, are_ids_numbers = false;
  bool has_patients = false, has_note_ids = false;
  bool repeats_plain_ids = false;  ///< A column such as "id" is then no ID of notes.

  bool operator==(const FileTraits&) const = default;
};

}  // namespace hippocrypt::notes
