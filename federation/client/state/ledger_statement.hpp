#pragma once
// What the ledgers on this machine say about a run, for the statement of its adapter.

#include <filesystem>

#include "federation/adapter/adapter_statement.hpp"
#include "federation/common/run_record.hpp"

namespace hippocrypt::federation {

/// Returns the run with the hospitals of `record`. Where a ledger cannot be read, that hospital's
/// epsilon is unknown.
StatedRun run_in_ledgers(const RunRecord& record, const std::filesystem::path& run_folder);

/// Returns the same with all hospitals of `config` and with what only the configuration tells.
StatedRun run_in_ledgers(const FederationConfig& config, const RunRecord& record,
                         const std::filesystem::path& run_folder);

/// Refuses a joined run whose start learned the account's notes without noise, since the
/// aggregator's statement could not say so. Errors: mismatch.
Status check_received_origin(const RunRecord& record, const std::filesystem::path& run_folder);

/// Returns the history of the run's adapter, or of the one that an unfinished run will make.
/// Errors: those of read_statement.
Result<AdapterStatement> history_of_run(const RunRecord& record,
                                        const std::filesystem::path& run_folder);

}  // namespace hippocrypt::federation
