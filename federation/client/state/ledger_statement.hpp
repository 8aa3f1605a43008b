#pragma once
// What the ledgers on this machine say about a run, for the statement of its adapter.

#include <filesystem>

#include "federation/adapter/adapter_statement.hpp"
#include "federation/client/data/run_notes.hpp"
#include "federation/common/run_record.hpp"

namespace hippocrypt::federation {

/// Returns how many rounds the run has held. The record of one that is running or was killed lags
/// behind, so its metrics count too.
std::uint32_t rounds_held(const RunRecord& record, const std::filesystem::path& run_folder);

/// Returns the run with the hospitals of `record`. Where a ledger cannot be read, that hospital's
/// epsilon is unknown.
StatedRun run_in_ledgers(const RunRecord& record, const std::filesystem::path& run_folder);

/// Returns the same with all hospitals of `config` and with what only the configuration tells.
StatedRun run_in_ledgers(const FederationConfig& config, const RunRecord& record,
                         const std::filesystem::path& run_folder);

/// Returns the public runs that learned some of a hospital's notes. It also looks in the default
/// ledger home, because a public run has no reason to name another. Errors: those of
/// TagStore::sharing.
Result<std::vector<std::string>> public_runs_on_notes(const FederationConfig& config,
                                                      const HospitalNotes& own);

/// Refuses a joined run whose start descends from one of these. Errors: mismatch.
Status check_received_origin(const std::vector<std::string>& public_runs,
                             const std::filesystem::path& run_folder);

/// Returns the unit for a hospital's budget report, followed by the codes of its reservations, as
/// in "patient, accounts_overlap". The signed message has no other field for them.
std::string reported_unit(const PrivacyConfig& settings, const std::string& hospital);

/// Returns the history of the run's adapter, or of the one that an unfinished run will make,
/// with the run's progress. Errors: those of read_statement.
Result<AdapterStatement> history_of_run(const RunRecord& record,
                                        const std::filesystem::path& run_folder);

}  // namespace hippocrypt::federation
