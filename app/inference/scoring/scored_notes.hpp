#pragma once
// Reads the notes on which a model is scored.

#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "federation/common/federation_config.hpp"
#include "hippocrypt/result.hpp"
#include "task/notes/read_options.hpp"
#include "task/scoring/scored_notes.hpp"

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

/// Errors: those of read_notes and NotesMarker::read; out_of_range (nobody is held out).
Result<task::ScoredNotes> read_scored_notes(const std::vector<NoteFileSpec>& sources,
                                            ScoredPart part);

}  // namespace hippocrypt::app
