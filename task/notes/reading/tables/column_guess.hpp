#pragma once

#include <map>
#include <string>
#include <utility>
#include <vector>

namespace hippocrypt::notes {

/// Guesses the first column of a table whose names are all unknown. The header is taken to be the
/// first of the rows that have the most frequent separator and width.
class FirstColumnGuess {
 public:
  /// Takes a row that the search for the header sees. A workbook gives only the cells.
  void add(std::vector<std::string> cells, char separator = '\0') {
    auto& [rows, first] = by_shape_[{separator, separator == '\0' ? 0 : cells.size()}];
    std::erase(cells, "");
    if (first.empty() && cells.size() > 1) first = cells.front();  // A single cell is a title.
    if (!first.empty() && ++rows >= best_.first) best_ = {rows, first};
  }
  const std::string& name() const { return best_.second; }

 private:
  std::map<std::pair<char, std::size_t>, std::pair<std::size_t, std::string>> by_shape_;
  std::pair<std::size_t, std::string> best_;
};

}  // namespace hippocrypt::notes
