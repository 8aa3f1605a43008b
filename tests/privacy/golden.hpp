#pragma once
// Reads the reference tables (CSV with a header line) in tests/privacy/golden.

#include <cstdlib>
#include <fstream>
#include <map>
#include <string>
#include <vector>

#include <gtest/gtest.h>

#include "tests/support/paths.hpp"

namespace hippocrypt::privacy {

using GoldenRow = std::map<std::string, std::string>;

inline std::vector<std::string> split_csv(const std::string& line, char separator) {
  std::vector<std::string> fields(1);
  bool is_quoted = false;
  for (const char c : line) {
    if (c == '"') {
      is_quoted = !is_quoted;
    } else if (c == separator && !is_quoted) {
      fields.emplace_back();
    } else if (c != '\r') {
      fields.back().push_back(c);
    }
  }
  return fields;
}

/// Returns the rows of a table, and fails the test if it has none.
inline std::vector<GoldenRow> read_golden(const std::string& name) {
  std::ifstream file{in_source("tests/privacy/golden/") + name};
  std::vector<GoldenRow> rows;
  std::string line;
  std::getline(file, line);
  const std::vector<std::string> header = split_csv(line, ',');
  while (std::getline(file, line)) {
    const std::vector<std::string> fields = split_csv(line, ',');
    GoldenRow row;
    for (std::size_t i = 0; i < header.size() && i < fields.size(); ++i) row[header[i]] = fields[i];
    rows.push_back(row);
  }
  EXPECT_FALSE(rows.empty()) << name;
  return rows;
}

inline double number(const GoldenRow& row, const std::string& column) {
  return std::strtod(row.at(column).c_str(), nullptr);
}

}  // namespace hippocrypt::privacy
