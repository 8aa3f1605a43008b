#pragma once
// What text tables and workbooks share: the row that names the columns, and rows as notes.

#include <cstddef>
#include <string>
#include <vector>

#include "notes/reading/sources.hpp"

namespace hippocrypt::notes {

/// The row that names the columns; titles may stand above it.
struct TableHeader {
  std::size_t line = 0;
  std::vector<std::string> columns;
  std::size_t known = 0;  ///< columns whose role is known

  /// Returns whether an unknown table may be told what its columns are called: the first line of a
  /// letter is not for error messages.
  bool has_plain_names() const;
};

/// Picks the header among the first rows of a table.
class HeaderSearch {
 public:
  /// `finder` must outlive the search.
  explicit HeaderSearch(const FieldFinder& finder) : finder_{finder} {}

  /// Takes a row that is not blank.
  void add(std::size_t line, std::vector<std::string> cells);
  bool has_enough() const;
  const TableHeader& best() const { return best_; }

 private:
  const FieldFinder& finder_;
  TableHeader best_;
  std::size_t rows_ = 0;
};

/// Hands a row with one cell for each column to `source`. Errors: those of NoteSource::take.
Status take_table_row(std::vector<std::string>& cells, std::size_t line, const FieldChoice& choice,
                      NoteSource& source);

}  // namespace hippocrypt::notes
