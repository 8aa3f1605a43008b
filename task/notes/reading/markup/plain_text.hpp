#pragma once
// Lays out what RTF and HTML say as lines, with tabs between the cells of a table.

#include <cstddef>
#include <string>
#include <string_view>

#include "base/characters.hpp"

namespace hippocrypt::notes {

/// Separators wait until text follows them, so that none stands at the beginning or the end.
class PlainText {
 public:
  /// Appends UTF-8. No-break spaces become spaces. Soft hyphens and other invisible characters are
  /// left out, because they would hide a name from de-identification.
  void add(std::string_view text);
  /// Separates words by one space, however often it is called.
  void end_word() { wants_space_ = true; }
  void break_line();
  /// Ends the line unless it, or its last cell, is empty.
  void end_block() { wants_line_ = true; }
  void next_cell();
  void end_row();
  /// Puts `marker` before the next text.
  void mark_item(std::string marker) { marker_ = std::move(marker); }
  /// A raised number that follows a digit gets a caret: "10^9".
  void set_raised(bool is_raised) { is_raised_ = is_raised; }

  std::string finish() &&;

 private:
  void write_separators();
  void add_character(std::string_view character);

  std::string text_, marker_;
  std::size_t lines_ = 0, cells_ = 0;  // separators that wait
  bool wants_space_ = false, wants_line_ = false;
  bool is_raised_ = false, was_raised_ = false;
  bool is_after_return_ = false;
};

}  // namespace hippocrypt::notes
