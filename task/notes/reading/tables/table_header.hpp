#pragma once
// What text tables and workbooks share: the row that names the columns, and rows as notes.

#include <cstddef>
#include <memory>
#include <string>
#include <vector>

#include "task/notes/reading/clinical_readers.hpp"
#include "task/notes/reading/sources.hpp"

namespace hippocrypt::notes {

/// The row that names the columns; titles may stand above it.
struct TableHeader {
  std::size_t line = 0;
  std::vector<std::string> columns;
  std::size_t known = 0;  ///< columns whose role is known
  bool has_tags = false;  ///< a row is a word and its tag, as this one may then be
  int time_votes = 0;     ///< rows whose start and end look like times, less those like offsets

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
  int vote_on_times(const std::vector<std::string>& cells);

  const FieldFinder& finder_;
  TableHeader best_;
  std::size_t rows_ = 0, last_end_ = 0;
};

/// Hands the rows of one table to a source. Errors: those of AnnotatedRecords.
class TableRecords {
 public:
  TableRecords(const TableHeader& header, NoteSource& source)
      : columns_{header.columns}, source_{&source} {
    source.has_times = header.time_votes > 0;
  }

  /// Finds the columns; the first call. Errors: those of FieldCatalogue::choose.
  Result<FieldChoice> choose();
  /// Returns whether a row is the header again, as in files that were appended to each other, and
  /// counts it. Errors: malformed (it has the columns in another order).
  Result<bool> skips_header(const std::vector<std::string>& cells);
  /// Takes a row with one cell for each column.
  Status add(std::vector<std::string>& cells, std::size_t line, const FieldChoice& choice);
  Status flush() { return annotated_ ? annotated_->flush() : Status{}; }

 private:
  std::vector<std::string> columns_;
  NoteSource* source_;
  std::unique_ptr<AnnotatedRecords> annotated_;  // if columns have the names of annotations
};

}  // namespace hippocrypt::notes
