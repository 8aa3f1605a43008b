#pragma once
// Derives the format of an output from its name and from --format.

#include <string>

#include "hippocrypt/result.hpp"

namespace hippocrypt::app {

struct TableFormat {
  std::string syntax;       ///< "csv", "tsv", "jsonl" or "json"
  std::string layout = {};  ///< "omop", "label-studio", "doccano" or "brat"; empty: the task's rows

  bool is_for_annotators() const { return !layout.empty() && layout != "omop"; }
};

/// Returns the format that a name promises, such as "jsonl" or "parquet"; empty if it promises
/// none.
std::string format_in_name(const std::string& path);

/// `asked` is a syntax, which then holds under any name, a layout, or empty. Errors: invalid_config
/// (the name promises what cannot be written).
Result<TableFormat> table_format(const std::string& asked, const std::string& path);

/// Errors: invalid_config (the name promises something else than JSON).
Status check_json_lines_name(const std::string& path);

}  // namespace hippocrypt::app
