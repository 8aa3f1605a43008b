#pragma once
// Internal to cli/console: the columns of an export, also where the readers know none of their
// names.

#include <string>
#include <vector>
#include "notes/read_options.hpp"

namespace hippocrypt::cli {

struct NoteColumns {
  std::vector<std::string> names;  ///< in the file's order; none for texts, FHIR and the like
  bool needs_text = false;         ///< the user has to say which one holds the text
};

NoteColumns columns_of_notes(const std::string& path, notes::ReadOptions options);

}  // namespace hippocrypt::cli
