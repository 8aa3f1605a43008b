#pragma once
// A hospital's table that gives its own spellings the values of a study.

#include <map>
#include <span>
#include <string>
#include <vector>

#include "hippocrypt/result.hpp"
#include "task/notes/reading/encoding.hpp"

namespace hippocrypt::notes {

struct ValueSpelling {
  std::string field;  ///< is empty if the task has only one
  std::string spelling;
  std::string value = {};  ///< empty: the spelling counts as not recorded
  std::size_t cases = 0;
};

class ValueMap {
 public:
  /// Reads the columns spelling, value and optionally field. Errors name the file: not_found,
  /// malformed (also if two rows disagree), those of for_each_table_row.
  static Result<ValueMap> read(const std::string& path, const Decoding& decoding = {});
  /// Returns the CSV text of such a table.
  static std::string table_of(std::span<const ValueSpelling> rows);

  /// Replaces the spellings among a case's labels, which are "FIELD=VALUE" if it `has_fields`.
  /// Returns whether there was any.
  bool apply(std::vector<std::string>& labels, bool has_fields) const;

 private:
  /// Has each spelling's values by their fields, where an empty one stands for all.
  std::map<std::string, std::map<std::string, std::string>> values_;
};

}  // namespace hippocrypt::notes
