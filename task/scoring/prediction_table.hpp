#pragma once
// Reads the table that `extract`, `classify` or another system wrote, and joins it to notes.

#include <cstddef>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "hippocrypt/result.hpp"
#include "task/notes/reading/encoding.hpp"
#include "task/scoring/scored_notes.hpp"

namespace hippocrypt::task {

struct PredictionRow {
  std::size_t line = 0;
  std::vector<std::string> cells;  ///< by column; it may end early
  /// The places among the scored notes that the row is about. That of a case or a patient has
  /// several.
  std::vector<std::size_t> notes = {};
};

/// Separates the texts of a list in a cell.
inline constexpr std::string_view list_separator = "; ";

struct PredictionTable {
  /// Reads CSV, TSV or JSON Lines, and keeps the rows of scored notes. Errors: those of TextFile;
  /// malformed; mismatch (no row is of a scored note, or two notes have the same IDs).
  static Result<PredictionTable> read(const std::string& path, const ScoredNotes& scored,
                                      const notes::Decoding& decoding, bool has_written_answers);

  /// Returns an empty text if the row has no such cell.
  std::string_view cell(const PredictionRow& row, const std::string& column) const;
  /// Returns nothing for an empty cell. Errors: malformed (it is no number from 0 to `most`).
  Result<std::optional<double>> number(const PredictionRow& row, const std::string& column,
                                       double most) const;
  /// Returns an error that names the file and the row's line.
  Error error_at(const PredictionRow& row, const std::string& sentence) const;

  std::string path;
  std::vector<std::string> columns = {};
  std::map<std::string, std::size_t> places = {};  ///< of the columns, by name
  std::vector<PredictionRow> rows = {};
  std::size_t other_rows = 0;  ///< that are about no scored note
  bool is_by_patient = false;  ///< the table has no column note
  bool is_by_case = false;     ///< that column lists the notes of each case
};

}  // namespace hippocrypt::task
