// Finds the separator and the columns of a table of terms.
#pragma once

#include <string>
#include <vector>

#include "task/notes/reading/tables/table_opener.hpp"

namespace hippocrypt::task {

struct TermColumns {
  static constexpr std::size_t none = std::string::npos;

  notes::OpenedTable table = {};
  std::size_t term = none, code = none, vocabulary = none, domain = none;
  std::size_t concept_id = none, standard = none, invalid_reason = none, active = none;
  std::size_t obsolete = none, icd_version = none;
  std::size_t level = none;  // of ICD-O, where a number marks the heading of a group of codes
  std::vector<std::size_t> synonyms = {};
};

// Errors lack the file's name: malformed (no column, or several, may hold the term or the code).
// A list needs no codes, and without a header each of its lines is a term.
Result<TermColumns> find_term_columns(notes::TextFile& file, bool is_list);

}  // namespace hippocrypt::task
