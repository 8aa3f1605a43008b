#pragma once
// Gathers what a run's folder and ledgers say, and makes the report of it.

#include <filesystem>
#include <string>

#include "hippocrypt/result.hpp"

namespace hippocrypt::app {

/// Returns the page that stays in the hospital. Errors: those of load_run_record, read_run_metrics,
/// read_budgets, load_comparison and load_fact_results.
Result<std::string> internal_report_of(const std::filesystem::path& folder,
                                       const std::string& software, bool quotes_notes = true);

/// Returns the page that the privacy guarantee covers. Errors: those of load_run_record,
/// read_statement and read_budgets.
Result<std::string> shareable_report_of(const std::filesystem::path& folder,
                                        const std::string& software);

}  // namespace hippocrypt::app
