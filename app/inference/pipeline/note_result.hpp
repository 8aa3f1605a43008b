#pragma once
// What a pipeline says about one note. Every output format is written from it.

#include <fmt/format.h>

#include <charconv>
#include <map>

#include "hippocrypt/model.hpp"
#include "task/prediction.hpp"

namespace hippocrypt::app {

/// Holds the mentions that reach the threshold. Their places count in `text`, and a mention with a
/// place has exactly that part of the text as its value. The note must outlive the result.
struct NoteResult : task::Prediction {
  const notes::Note* note = nullptr;
  std::string_view text = {};      ///< the cell, field, message or file that holds the document
  std::string_view document = {};  ///< what the model has read; windows count in it
  std::size_t below_threshold = 0;
  std::vector<LabelProbability> labels = {};  ///< the chosen ones
  /// The confidence of the least certain mention or decision about a label; 1 without any.
  double confidence = 1;
  bool is_unanswered = false;  ///< the model takes too few tokens to read the document
  /// Holds the chosen labels for each of `by_window`.
  std::vector<std::vector<LabelProbability>> window_labels = {};
  /// Holds all notes of a case or a patient, of which `note` is the first; empty for a single note.
  std::vector<const notes::Note*> case_notes = {};
  /// Says for each field whether thresholds have left it for review; empty without thresholds.
  std::vector<bool> open_fields = {};
  bool is_check = false;  ///< it was drawn at random for review
  /// Holds the values that a reviewer has chosen, as places in their field, by the field's place.
  std::map<std::size_t, std::vector<std::size_t>> reviewed = {};

  bool is_open(std::size_t field) const { return field < open_fields.size() && open_fields[field]; }
  bool is_incomplete() const { return is_cut_short || is_unanswered; }
};

/// Returns a fraction with the six significant digits that all formats show.
inline double as_in_table(double fraction) {
  char text[32];
  const auto end = std::to_chars(text, std::end(text), fraction, std::chars_format::scientific, 5);
  std::from_chars(text, end.ptr, fraction);
  return fraction;
}

}  // namespace hippocrypt::app
