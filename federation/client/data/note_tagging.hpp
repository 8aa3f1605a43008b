#pragma once
// What a hospital's notes are recognised by when they come again in another file.

#include <span>

#include "federation/client/data/note_digest.hpp"
#include "federation/common/federation_config.hpp"
#include "privacy/registry/account_overlap.hpp"
#include "task/notes/note_file.hpp"

namespace hippocrypt::federation {

/// Returns the tags of one split, not yet keyed. White space does not count. A text that
/// several patients have is boilerplate and tells nothing. Any other gives a likely tag, which
/// survives new ids, and with the patient's id a certain one, unless it is only a few words. A
/// patient with nothing but boilerplate gives a likely tag of id and text.
privacy::NoteTags tags_of(std::span<const notes::Note> notes,
                          notes::Split split = notes::Split::train);

/// Returns the tags of the training notes and the held-out ones.
privacy::NoteTags tags_of_all(std::span<const notes::Note> notes);

/// Returns tags that outlast a change of either IDs or texts: one for each ID, however it is
/// spelled, and one for each text that only one patient has. IDs match only within one `id_scope`.
privacy::NoteTags patient_tags(std::span<const notes::Note> notes, std::string_view id_scope);

/// Returns the tags of all notes, and for an account also the patients' tags on each
/// side of a split that was drawn by their IDs. `digests` are those of the notes, or none.
privacy::NotesIdentity identity_of(const FederationConfig& config, const notes::NoteFile& file,
                                   const notes::ReadOptions& options,
                                   std::span<const NoteDigest> digests);

/// Returns the tag that the sides of the split have for a patient's ID.
std::uint64_t split_id_tag(std::string_view id);
/// Returns the one tag of their id_rule.
std::uint64_t id_rule_tag(const notes::NoteFileReport& report, const notes::ReadOptions& options);

}  // namespace hippocrypt::federation
