#include "task/notes/reading/gathering/gathered_notes.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <iterator>

namespace hippocrypt::notes {

void GatheredNotes::add(Note note, const NoteOrigin& origin) {
  // One vector would hold all notes twice while it grows. Blocks of this size are mapped one by
  // one, so that close() returns each to the system.
  constexpr std::size_t block_notes = 160'000;
  if (notes.size() == block_notes) {
    full_blocks_.push_back(std::exchange(notes, {}));
    notes.reserve(block_notes);
  }
  notes.push_back(std::move(note));
  origins.push_back(origin);
}

void GatheredNotes::close() {
  if (full_blocks_.empty()) return;
  full_blocks_.push_back(std::exchange(notes, {}));
  notes.reserve(origins.size());
  for (std::vector<Note>& block : full_blocks_) {
    std::ranges::move(block, std::back_inserter(notes));
    block = std::vector<Note>{};
  }
  full_blocks_.clear();
}

Error GatheredNotes::at(std::size_t note, const Error& error) const {
  const NoteOrigin& origin = origins[note];
  return error.with_detail(file_and_line(files[origin.file], origin.line) + ": " + error.detail);
}

std::string GatheredNotes::place(std::size_t note, std::size_t from) const {
  const NoteOrigin& origin = origins[note];
  if (origin.file == origins[from].file && origin.line > 0) {
    return fmt::format("line {}", origin.line);
  }
  return file_and_line(files[origin.file], origin.line);
}

std::string file_and_line(std::string_view file, std::size_t line) {
  return line == 0 ? std::string{file} : fmt::format("{}:{}", file, line);
}

NumberedPatients::NumberedPatients(const std::vector<Note>& notes)
    : of_note{first_equals(
          notes.size(),
          [&](std::size_t i) { return std::hash<std::string>{}(notes[i].patient_id); },
          [&](std::size_t a, std::size_t b) {
            return notes[a].patient_id == notes[b].patient_id;
          })} {
  for (std::uint32_t i = 0; i < of_note.size(); ++i) {
    if (of_note[i] == i) {
      of_note[i] = static_cast<std::uint32_t>(first_note.size());
      first_note.push_back(i);
      note_count.push_back(0);
    } else {
      of_note[i] = of_note[of_note[i]];
    }
    ++note_count[of_note[i]];
  }
}

}  // namespace hippocrypt::notes
