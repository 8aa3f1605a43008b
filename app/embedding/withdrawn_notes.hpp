#pragma once
// Keeps the notes of patients who have withdrawn out of a release of embeddings.

#include <string>

#include "federation/client/data/hospital_data.hpp"

namespace hippocrypt::app {

/// Applies the withdrawals of `hospital`, or all of the ledger home if it has no account. `file`
/// names the notes in messages. Errors: mismatch (the IDs are missing or have changed),
/// out_of_range (no note is left), those of the home's files.
Status leave_out_withdrawn(federation::NoteSequences& read, const std::string& file,
                           const std::string& hospital);

}  // namespace hippocrypt::app
