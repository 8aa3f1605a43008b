#pragma once
// Recognises the notes of real patients where a command is given them as synthetic or public.

#include <optional>
#include <span>

#include "federation/client/data/run_notes.hpp"
#include "hippocrypt/result.hpp"
#include "privacy/registry/registry_file.hpp"

namespace hippocrypt::federation {

/// Refuses a run that charges no account and is not internal, if a privacy account knows its notes,
/// whether trained on or held out: by a mark, or by their texts. A public run is also refused the
/// notes of an internal run. Errors: mismatch, those of RunNotes::of and of the home's files.
Status check_has_no_account(RunNotes& run_notes, std::span<const std::size_t> hospitals);

/// Does the same by the marks beside the hospital's files alone, without reading the notes.
Status check_has_no_mark(const FederationConfig& config, std::size_t hospital);

/// Returns an account of the default ledger home that knows some of these notes by their texts.
/// Errors: those of HospitalAccount::standing.
Result<std::optional<privacy::NotesMarker>> account_of_notes(std::span<const notes::Note> notes);

}  // namespace hippocrypt::federation
