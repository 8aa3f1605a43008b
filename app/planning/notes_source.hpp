#pragma once
// Names a hospital's notes as a configuration does.

#include <string>

#include "app/settings/setting_keys.hpp"
#include "task/notes/read_options.hpp"

namespace hippocrypt::app {

/// A hospital's notes, and the fields that their names do not tell.
struct NotesSource {
  std::string path;
  notes::ReadOptions fields;
  std::string case_field = "note";  ///< as reading has found it

  /// Takes the held-out files of `other`, if it has any.
  void take_split_files(const NotesSource& other) {
    if (!other.fields.has_split_files()) return;
    for (const auto file : notes::split_file_options) fields.*file = other.fields.*file;
  }
};

/// Returns the value of a `notes` key: the path, or a table where there are reading options.
std::string notes_value(const NotesSource& notes);

}  // namespace hippocrypt::app
