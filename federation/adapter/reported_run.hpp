#pragma once
// States a run at the aggregator, which has no ledgers.

#include "federation/adapter/adapter_statement.hpp"
#include "federation/common/run_record.hpp"

namespace hippocrypt::federation {

/// Returns the run as the hospitals have reported it. A figure counts if it is signed and is for
/// the last round, since an earlier one may be too small.
StatedRun reported_run(const FederationConfig& config, const RunRecord& record,
                       const std::filesystem::path& run_folder);
/// Does the same for a run whose plan is already known.
StatedRun with_reports(StatedRun run, const RunRecord& record,
                       const std::filesystem::path& run_folder);

}  // namespace hippocrypt::federation
