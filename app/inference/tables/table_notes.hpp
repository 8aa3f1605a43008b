#pragma once
// The notes that a table gets, which are surveyed once and then given in slices.

#include <cstddef>
#include <cstdint>
#include <functional>
#include <span>
#include <string>
#include <unordered_map>
#include <vector>

#include "app/inference/pipeline/pipeline.hpp"
#include "task/notes/note_stream.hpp"

namespace hippocrypt::app {

/// An item of a table is a note, or all notes of a case or a named patient.
class TableNotes {
 public:
  /// Takes each note with its position in the input, and returns whether the table gets it.
  using Choose = std::function<Result<bool>(const notes::Note& note, std::size_t position)>;
  using TakeItems = std::function<Status(std::span<const NoteList> items)>;

  /// `input` must outlive it, and `per` is TableOptions::per.
  TableNotes(const notes::NoteStream& input, std::string per)
      : input_{input}, per_{std::move(per)} {}

  bool has_groups() const { return per_ == "patient" || per_ == "case"; }

  /// Reads the input, and is the first call. Errors: those of `choose` and of the input.
  Status survey(const Choose& choose);

  /// Adds a note after those of the input, to a table that has no groups.
  void append(notes::Note note);

  std::size_t items() const { return has_groups() ? group_bytes_.size() : notes; }
  /// Gives the items from `first` on, in order. Errors: those of `take` and of the input.
  Status for_each_slice(std::size_t first, const TakeItems& take) const;

  // These describe the chosen notes.
  std::size_t notes = 0, without_patient = 0;
  std::string digest;

 private:
  /// Returns the number of the note's group, which may be new.
  std::uint32_t add_to_group(const notes::Note& note);
  Status take_groups(std::size_t begin, std::size_t end, const TakeItems& take) const;

  const notes::NoteStream& input_;
  std::string per_;
  std::vector<bool> is_chosen_;
  std::vector<notes::Note> appended_;
  std::unordered_map<std::string, std::uint32_t> groups_;  // numbered by their first notes
  std::vector<std::uint32_t> group_of_note_;
  std::vector<std::size_t> group_bytes_;
};

}  // namespace hippocrypt::app
