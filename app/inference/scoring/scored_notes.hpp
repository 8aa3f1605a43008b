#pragma once
// Reads the notes on which a model is scored.

#include <cstddef>
#include <cstdint>
#include <map>
#include <span>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "federation/common/federation_config.hpp"
#include "hippocrypt/result.hpp"
#include "notes/note.hpp"
#include "notes/read_options.hpp"

namespace hippocrypt::app {

struct NoteFileSpec {
  std::string path;
  notes::ReadOptions fields;
};

/// Returns every note file of the hospitals once, however many share it. Doubts about the patient
/// are left to training, so they are no errors with these options.
std::vector<NoteFileSpec> note_sources(const federation::FederationConfig& config);

enum class ScoredPart : std::uint8_t {
  heldout,        ///< the notes that training holds out
  heldout_or_all  ///< all notes of a file that has no split of its own
};

/// Holds the cells patient and note of a table's row.
using NoteKey = std::pair<std::string, std::string>;

struct ScoredNotes {
  /// A note's patient_id here also names its file, so that patients of two files differ.
  std::vector<notes::Note> notes;
  std::vector<NoteKey> keys;    ///< one for each note
  bool are_heldout = true;      ///< false: some file is scored whole
  std::size_t passed_over = 0;  ///< notes of the training split
  std::string remarks;          ///< lines that say which part of each file is scored
  std::vector<std::string> warnings;
};

/// Errors: those of read_notes; out_of_range (nobody is held out).
Result<ScoredNotes> read_scored_notes(const std::vector<NoteFileSpec>& sources, ScoredPart part);

/// Sets the member `patient` of each item to the rank of its `note`'s patient among theirs, and
/// returns the number of patients.
template <class Item>
std::size_t number_patients(std::vector<Item>& items, std::span<const notes::Note> notes) {
  std::map<std::string_view, std::size_t> ranks;
  for (const Item& item : items) ranks[notes[item.note].patient_id] = 0;
  std::size_t count = 0;
  for (auto& [patient, rank] : ranks) rank = count++;
  for (Item& item : items) item.patient = ranks[notes[item.note].patient_id];
  return count;
}

}  // namespace hippocrypt::app
