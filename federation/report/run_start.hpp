#pragma once
// What a configuration says about a run, as the first line of its metrics.

#include <optional>

#include "federation/common/run_record.hpp"
#include "federation/report/metrics_event.hpp"

namespace hippocrypt::federation::metrics {

/// Of a run that begins, or resumes after the record's rounds, with the record's hospitals.
/// `is_capped` says whether privacy.patients leaves patients out, if the caller knows.
RunStart run_start(const FederationConfig& config, const RunRecord& record,
                   std::optional<bool> is_capped = std::nullopt);

}  // namespace hippocrypt::federation::metrics
