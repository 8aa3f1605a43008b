#pragma once
// The notes of a file between reading and their completion, each with the place it comes from.

#include <bit>
#include <cstdint>
#include <limits>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "base/trim.hpp"
#include "hippocrypt/result.hpp"
#include "task/notes/note.hpp"
#include "task/notes/note_report.hpp"

namespace hippocrypt::notes {

/// The split as the file gives it.
enum class GivenSplit : std::uint8_t { none, train, dev, test, heldout };

inline constexpr std::uint32_t no_number = std::numeric_limits<std::uint32_t>::max();

struct NoteOrigin {
  std::uint32_t file = 0;            ///< position in GatheredNotes::files
  std::uint32_t line = 0;            ///< 0: the file is one note
  std::uint32_t record = 0;          ///< the note's position before any was left out
  std::uint32_t number = no_number;  ///< of a row within its note
  std::uint32_t row = 0;             ///< NoteSource::row; 0: the format has no rows
  std::uint32_t annotator = 0;       ///< a hash of Marks::annotator; 0: none is named
  bool has_broken_spans = false;
  GivenSplit split = GivenSplit::none;
  bool has_plain_id = false, has_side_labels = false;  ///< they come from SideFields
  bool is_row = false;    ///< it may be one of several rows, and its text is still as in the file
  bool is_cell = false;   ///< it comes from a table, whose cells lose their outer spaces
  bool is_coded = false;  ///< its own record says which labels it has, although they may be none
  bool has_written_case = false;  ///< its record names its case as CaseLines does
  std::string cells = {};         ///< those that CaseReader::pack keeps
};

class GatheredNotes {
 public:
  void add(Note note, const NoteOrigin& origin);
  /// Puts all added notes into `notes`.
  void close();

  /// Keeps the notes for which `keeps` says so, by their position. Returns how many it left out.
  template <class Keeps>
  std::size_t filter(const Keeps& keeps) {
    const std::size_t before = notes.size();
    std::size_t kept = 0;
    for (std::size_t i = 0; i < before; ++i) {
      if (!keeps(i)) continue;
      if (kept != i) {
        notes[kept] = std::move(notes[i]);
        origins[kept] = std::move(origins[i]);
      }
      ++kept;
    }
    notes.resize(kept);
    origins.resize(kept);
    return before - kept;
  }

  /// Returns the error with the file and the line of a note before it.
  Error at(std::size_t note, const Error& error) const;
  /// Returns "line 7", or the file and the line if the note `from` is in another file.
  std::string place(std::size_t note, std::size_t from) const;

  std::vector<Note> notes;
  std::vector<NoteOrigin> origins;
  std::vector<std::string> files;
  std::vector<std::string> paths;  ///< FileContext::path of each file, if reading is verbatim

 private:
  std::vector<std::vector<Note>> full_blocks_;  // which come before `notes`
};

/// Returns "file:line", or the file alone for line 0.
std::string file_and_line(std::string_view file, std::size_t line);

/// Returns for each of `count` things the position of the first that equals it. `hash` and
/// `are_equal` take positions. It needs a fraction of the memory of a std::unordered_map.
template <class Hash, class Equal>
std::vector<std::uint32_t> first_equals(std::size_t count, const Hash& hash,
                                        const Equal& are_equal) {
  std::vector<std::uint32_t> slots(std::bit_ceil(2 * count + 1), no_number), firsts(count);
  const std::size_t mask = slots.size() - 1;
  // With all hashes known, slots are fetched ahead, and a collision touches no distant thing.
  constexpr std::size_t ahead = 16;
  std::vector<std::uint32_t> hashes(count + ahead);
  for (std::uint32_t i = 0; i < count; ++i) hashes[i] = static_cast<std::uint32_t>(hash(i));
  for (std::uint32_t i = 0; i < count; ++i) {
    __builtin_prefetch(&slots[hashes[i + ahead] & mask]);
    if (const auto soon = slots[hashes[i + ahead / 2] & mask]; soon != no_number)
      __builtin_prefetch(&hashes[soon]);
    std::size_t slot = hashes[i] & mask;
    while (slots[slot] != no_number &&
           (hashes[slots[slot]] != hashes[i] || !are_equal(slots[slot], i)))
      slot = (slot + 1) & mask;
    if (slots[slot] == no_number) slots[slot] = i;
    firsts[i] = slots[slot];
  }
  return firsts;
}

/// The patients of some notes, numbered in the order of their first notes.
struct NumberedPatients {
  explicit NumberedPatients(const std::vector<Note>& notes);

  std::vector<std::uint32_t> of_note;     ///< the patient of each note
  std::vector<std::uint32_t> first_note;  ///< of each patient
  std::vector<std::uint32_t> note_count;  ///< of each patient
};

// finish.cpp defines these, which also complete a batch.
/// Leaves out notes that occur twice, and takes them off their patients' counts. Errors: malformed.
Status drop_repeated(GatheredNotes& gathered, NumberedPatients& patients, NoteFileReport& report);
/// Names each note without an ID by its row, its file or both.
void name_notes_by_place(GatheredNotes& gathered, bool has_note_ids);
/// Sets the largest number of notes of a patient, and the median; of two, that is the lower.
void count_notes_of_patients(std::vector<std::uint32_t> counts, NoteFileReport& report);

}  // namespace hippocrypt::notes
