#pragma once
// Finds rows of a text table whose quotes or line breaks would give a text to another patient.
// What it sees in one row may refuse the file, but it never changes how another row is read.

#include <cstddef>
#include <string>
#include <string_view>

#include "task/notes/reading/sources.hpp"
#include "task/notes/reading/tables/text_rows.hpp"

namespace hippocrypt::notes {

class RowCheck {
 public:
  /// `source` must outlive the check. All errors name file and line.
  RowCheck(const TableDialect& dialect, std::size_t header_line, const FieldChoice& choice,
           NoteSource& source);

  /// Takes a row below the header that is not blank. Errors: malformed (more cells than columns,
  /// quotes that cannot be right), invalid_config (a doubt that ReadOptions::quotes settles).
  Status add(const TextRows& rows);
  /// Raises the doubts that need the whole table. Errors: invalid_config.
  Status finish();
  /// Adds the remedy to an error of TextRows::next.
  Error explain(const TextRows& rows, Error error) const;

 private:
  struct Previous {
    std::size_t cells = 0;
    bool may_continue = false;  // its last cell is not in quotes
    bool ends_in_backslash = false;
  };

  Status check_quotes(const TextRows& rows);
  Status check_width(const TextRows& rows) const;
  /// Returns whether the lines of a row that has several look like rows of their own.
  bool holds_rows(const TextRows& rows) const;
  Status check_continuation(const TextRows& rows, std::size_t patient);
  void remark_on_escapes(const TextRows& rows);
  std::string quote_remedy(std::string_view written) const;
  Status doubt_continuation(std::size_t line, bool is_escaped);
  /// Returns an error, or notes the doubt where no guarantee rests on the patient.
  Status doubt(std::size_t line, const std::string& sentence);

  TableDialect dialect_;
  std::size_t header_line_;
  FieldChoice choice_;
  NoteSource& source_;
  Previous previous_;
  std::string first_id_;  // the first row continues no other, so its ID shows what IDs look like
  bool has_padded_cells_ = false;  // a space follows the separator after that ID
  bool has_escaped_quote_ = false, has_quoted_cells_ = false, has_whole_row_ = false;
  bool has_doubted_ = false, has_remarked_ = false;
  std::size_t plain_ids_ = 0, word_ids_ = 0;
  /// The first lines of their kind; 0: none.
  std::size_t word_line_ = 0, fragment_line_ = 0, second_half_line_ = 0;
};

}  // namespace hippocrypt::notes
