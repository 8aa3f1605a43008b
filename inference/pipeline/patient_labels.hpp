#pragma once
// Classifies patients by all their notes together.

#include "inference/pipeline/pipeline.hpp"

namespace hippocrypt::app {

/// Returns each named patient's notes, in the order of the patients' first notes.
std::vector<NoteList> notes_of_named_patients(std::span<const notes::Note> input);

/// Returns a result for each patient, whose note is the patient's first, and advances `progress` by
/// one for each. Errors: those of Pipeline::run.
Result<std::vector<NoteResult>> classify_patients(const Pipeline& pipeline,
                                                  std::span<const NoteList> patients,
                                                  ProgressListener& progress);

}  // namespace hippocrypt::app
