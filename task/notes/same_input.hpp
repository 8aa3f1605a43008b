#pragma once
// Recognises the notes that ask a model the same thing, whatever their answers are.

#include <optional>
#include <set>
#include <span>
#include <string>
#include "hippocrypt/notice.hpp"
#include "task/notes/note.hpp"

namespace hippocrypt::notes {

/// Returns a hash of all that precedes the note's last answer. The kind and the amount of white
/// space do not count. Splits are drawn from it, so it must never change.
std::string id_of_input(const Note& note);

struct SeenInputs {
  std::size_t scored = 0;
  std::size_t trained = 0;  ///< those of them that are also training inputs

  /// Returns nothing if none was trained on.
  std::optional<Notice> warning() const;
};

/// Holds the inputs of training notes.
class TrainedInputs {
 public:
  /// Adds those of the training split.
  void add(std::span<const Note> notes);
  bool empty() const { return ids_.empty(); }
  /// Counts the `scored` notes that have one of them, in `split` or else in both splits.
  SeenInputs count(std::span<const Note> scored, std::optional<Split> split = {}) const;

 private:
  std::set<std::string> ids_;
};

/// Counts the held-out notes whose input is also in the training split of the same `notes`.
std::optional<Notice> trained_inputs_warning(std::span<const Note> notes);

}  // namespace hippocrypt::notes
