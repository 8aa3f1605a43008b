#pragma once
// What a ledger home knows of the runs on real notes, with or without an account: where each is,
// whom it has read, and which patient had which note. The files are in readings/NAME, and hold IDs
// and texts only as keyed hashes. Errors of all functions: io, malformed, unsupported.

#include <filesystem>
#include <memory>
#include <string>
#include <vector>

#include "federation/client/data/id_forms.hpp"
#include "federation/client/data/note_digest.hpp"
#include "privacy/registry/cohort_members.hpp"
#include "privacy/registry/text_index.hpp"

namespace hippocrypt::federation {

/// Describes an export as a run has read it.
struct Reading {
  std::vector<NoteDigest> notes = {};  ///< of all cohorts, without patients who have withdrawn
  std::vector<NoteDigest> used = {};   ///< of the patients whom the run has not left out
  IdForms id_forms = {};
};

struct RecordedRun {
  std::string hospital, run;
  std::filesystem::path folder = {};
  std::filesystem::path notes = {};  ///< is empty if they are no file
  std::string id_pattern = {};
  bool has_ids = true;  ///< It is false if the notes were read without patients.
  bool lacks_noise = false;
};

/// Returns the index of one export's notes.
privacy::TextIndex index_of_notes(const privacy::TagKeys& keys, std::span<const NoteDigest> notes);

/// Returns a certain tag for each used patient's ID, and a likely one for the ID with all texts.
privacy::NoteTags tags_of_used_patients(const privacy::TagKeys& keys, const Reading& reading);

/// Adds the run and its reading to the home, which it creates if need be, and returns
/// tags_of_used_patients. Errors also: those of HospitalAccount::check_home and RegistryFile::open.
Result<privacy::NoteTags> record_reading(const std::filesystem::path& home, const RecordedRun& run,
                                         const Reading& reading);

Result<std::vector<RecordedRun>> recorded_runs(const std::filesystem::path& home,
                                               const std::string& hospital);
/// Returns the keyed IDs of the patients whom the run has used, in ascending order.
Result<std::vector<std::uint64_t>> patients_of_run(const std::filesystem::path& home,
                                                   const RecordedRun& run);
Result<IdForms> recorded_id_forms(const std::filesystem::path& home, const std::string& hospital);

/// Notes a review queue that is outside of all run folders, so that a withdrawal finds it.
Status record_queue(const std::filesystem::path& home, const std::string& hospital,
                    const std::filesystem::path& queue);
Result<std::vector<std::filesystem::path>> recorded_queues(const std::filesystem::path& home,
                                                           const std::string& hospital);

/// Notes the folder of a console that keeps uploads or results, for the same purpose.
Status record_console(const std::filesystem::path& home, const std::filesystem::path& folder);
Result<std::vector<std::filesystem::path>> recorded_consoles(const std::filesystem::path& home);

}  // namespace hippocrypt::federation
