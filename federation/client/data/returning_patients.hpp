#pragma once
// Judges whether an account's patients have returned under other IDs, from the texts that exactly
// two patients have (docs/explanation/cohorts.md). It never says who has returned.

#include <filesystem>
#include <span>
#include <string>

#include "federation/client/data/note_digest.hpp"
#include "privacy/registry/cohort_members.hpp"

namespace hippocrypt::federation {

/// The form of fewer new IDs than these does not show that an account's IDs have changed.
inline constexpr std::size_t fewest_changed_ids = 10;

/// Returns whether an export has more of the account's notes under other IDs than chance explains.
/// Errors: those of TextIndex::read and read_tags.
Result<bool> have_patients_returned(const std::filesystem::path& home, const std::string& hospital,
                                    const privacy::HomeKey& key,
                                    const privacy::CohortMembers& members,
                                    std::span<const NoteDigest> notes);

}  // namespace hippocrypt::federation
