#pragma once
// Which side of the split an account's patients were on. The hash of the ID keeps a patient on one
// side only while the ID stays the same, and parallel composition rests on that. The ledger home
// keeps the keyed tags in splits/NAME.

#include <filesystem>
#include <string>

#include "privacy/registry/note_tags.hpp"

namespace hippocrypt::privacy {

/// Describes notes whose held-out patients were chosen by the hash of the ID.
struct SplitTags {
  NoteTags id_rule;  ///< one certain tag of all the settings that the IDs are derived from
  NoteTags trained, heldout;

  SplitTags keyed(const SecretBytes& key) const {
    return {id_rule.keyed(key), trained.keyed(key), heldout.keyed(key)};
  }
};

/// Returns whether the IDs are derived as in the account's earlier runs, and no patient or note is
/// recognised from the other side. A record that cannot be read proves nothing, and gives false.
bool keeps_split(const std::filesystem::path& home, const std::string& hospital,
                 const SplitTags& keyed);

/// Returns the keyed tag of the rule that the record's IDs follow; none if it cannot be read.
NoteTags split_id_rule(const std::filesystem::path& home, const std::string& hospital);
/// Returns the keyed tags of both sides. Errors: those of read_tags, also for a missing file.
Result<NoteTags> tags_of_both_sides(const std::filesystem::path& home, const std::string& hospital);

/// Returns keeps_split(), and adds the tags to the record if it holds. Otherwise the ledger's rows
/// will tell, so that a run which is never charged changes nothing. Call it before remember_notes.
/// Errors: those of add_tags.
Result<bool> remember_split(const std::filesystem::path& home, const std::string& hospital,
                            const SplitTags& keyed);

}  // namespace hippocrypt::privacy
