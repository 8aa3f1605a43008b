#pragma once
// Recognises an account's patients by their notes, when they return under other IDs, and judges
// whether others may have returned unnoticed (docs/explanation/cohorts.md).

#include <cstdint>
#include <filesystem>
#include <set>
#include <span>
#include <string>
#include <unordered_map>

#include "federation/client/data/note_digest.hpp"
#include "privacy/registry/cohort_members.hpp"

namespace hippocrypt::federation {

/// Describes the patients of an export, none of whom has withdrawn, as the account sees them.
struct ComparedExport {
  std::span<const NoteDigest> notes;
  std::span<const privacy::CohortMembers::Standing> standings;  ///< of each note's ID
  /// Names the cohort of notes that only an earlier release has recorded; empty: it is unknown.
  std::string cohort_of_earlier_notes = {};
};

struct ReturningPatients {
  /// Holds, by patient, the cohorts of their distinctive notes that are not the cohort of their ID.
  /// An empty name stands for an unknown cohort.
  std::unordered_map<std::uint64_t, std::set<std::string>> cohorts = {};
  std::size_t new_ids = 0;  ///< counts the patients whose IDs are in no cohort
  std::size_t renamed = 0;  ///< counts those of them who have a known, distinctive note
  /// Counts the others who have a known note, if chance does not explain so many.
  std::size_t suspected = 0;
  bool has_merged = false;  ///< One patient's record has the notes of two cohorts.
};

/// Errors: those of TextIndex::read and read_tags.
Result<ReturningPatients> find_returning_patients(const std::filesystem::path& home,
                                                  const std::string& hospital,
                                                  const privacy::HomeKey& key,
                                                  const privacy::CohortMembers& members,
                                                  const ComparedExport& compared);

enum class IdStability : std::uint8_t {
  stable,
  doubtful,  ///< The statement needs a reservation.
  changed    ///< The run must not begin, unless its user accepts that reservation.
};

/// `known_patients` counts those of the account.
IdStability stability_of_ids(const ReturningPatients& found, std::size_t known_patients);

/// Fewer patients with new IDs never stop a run.
inline constexpr std::size_t fewest_changed_ids = 10;

}  // namespace hippocrypt::federation
