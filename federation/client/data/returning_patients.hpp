#pragma once
// Judges whether an account's patients have returned under other IDs, from the texts that exactly
// two patients have (docs/explanation/cohorts.md). It never says who has returned.

#include <cstdint>
#include <filesystem>
#include <span>
#include <string>

#include "federation/client/data/note_digest.hpp"
#include "privacy/registry/cohort_members.hpp"

namespace hippocrypt::federation {

enum class IdStability : std::uint8_t {
  stable,
  doubtful,  ///< The statement needs a reservation.
  changed    ///< The run must not begin, unless its user accepts that reservation.
};

/// Fewer patients with new IDs never stop a run.
inline constexpr std::size_t fewest_changed_ids = 10;

/// Compares the notes of an export with those that the account remembers. `new_ids` counts the
/// patients who are in no cohort. Errors: those of TextIndex::read and read_tags.
Result<IdStability> stability_of_ids(const std::filesystem::path& home, const std::string& hospital,
                                     const privacy::HomeKey& key,
                                     const privacy::CohortMembers& members,
                                     std::span<const NoteDigest> notes, std::size_t new_ids);

}  // namespace hippocrypt::federation
