#pragma once
// The rounds that each hospital of a run has paid for, has counted in, and was late for.

#include <nlohmann/json.hpp>
#include <span>

#include "app/records/runs/run_budgets.hpp"
#include "federation/report/metrics_reader.hpp"

namespace hippocrypt::app {

/// Returns [{name, rounds_paid, rounds_counted, late_rounds, round_seconds}], with null for what is
/// not known here. `budgets` has the accounts that are on this machine.
nlohmann::ordered_json rounds_json(const federation::RunRecord& record,
                                   std::span<const HospitalBudget> budgets,
                                   const federation::metrics::Metrics& metrics);

}  // namespace hippocrypt::app
