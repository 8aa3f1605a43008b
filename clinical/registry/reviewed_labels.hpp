#pragma once
// The table of a review queue's decisions. It names notes by their texts, so it fits any export and
// any registry. Its cases were chosen by a model, so they set no thresholds.

#include "task/notes/note_file.hpp"

namespace hippocrypt::notes {

/// A table whose first line has this column is one of reviews.
inline constexpr std::string_view review_column = "hippocrypt_review";
/// This column holds the digests of a case's notes, with spaces between them.
inline constexpr std::string_view reviewed_notes_column = "hippocrypt_notes";

/// Notes have this mark if reviews are their only labels, and so label held-out patients too.
inline constexpr const char* chosen_cases_mark = "hippocrypt-predictions:chosen";

/// Identifies a note's text, whatever its white space.
std::string digest_of_note(const Note& note);

struct ReviewedLabels {
  /// Takes the tables of reviews out of options.label_file, which is one of them, or a folder with
  /// them and at most one other table. Errors: invalid_config (it has several others).
  static Result<ReviewedLabels> take_from(ReadOptions& options);

  /// Gives the reviewed fields of training patients their values. Errors: those of TextFile and
  /// TextRows; malformed; invalid_config (no column is a field of the task).
  Status apply(const ReadOptions& options, NoteFile& file) const;

  std::vector<std::filesystem::path> tables = {};
};

}  // namespace hippocrypt::notes
