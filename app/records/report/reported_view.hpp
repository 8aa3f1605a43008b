#pragma once
// What `budget` and `report` show of an aggregator's run: budgets that hospitals have reported.

#include <filesystem>
#include <nlohmann/json.hpp>
#include <string>
#include <vector>

#include "federation/common/run_record.hpp"
#include "federation/report/reported_budgets.hpp"
#include "hippocrypt/result.hpp"

namespace hippocrypt::app {

/// As an aggregator's: the ledgers are with the hospitals.
bool has_no_ledgers(const federation::RunRecord& record);

struct ReportedView {
  federation::RunRecord record;
  federation::ReportedBudgets budgets;
  std::vector<std::string> silent;  ///< hospitals that have reported nothing

  /// The last statement of each hospital.
  std::vector<federation::ReportedBudget> latest() const;
};
/// Errors: those of load_run_record and read_reported_budgets.
Result<ReportedView> read_reported(const std::filesystem::path& run_folder);

/// "reported (signed)", or what is wrong with it.
std::string mark_of(const federation::ReportedBudget& reported);
/// Returns each statement's hospital, round, epsilon, delta, steps, unit and mark.
std::vector<std::vector<std::string>> reported_rows(
    const std::vector<federation::ReportedBudget>& statements);
/// One row a hospital and round, and what that is worth. Unless it `is_whole`, it has at most 22
/// lines, with the reports that are not signed and the largest of the last ones.
std::string reported_text(const ReportedView& view, bool is_whole);
/// {reported[{hospital, round, epsilon, delta, steps, unit, signed, key, time}], silent[names],
/// damaged_lines}; an infinite epsilon is null.
nlohmann::ordered_json reported_json(const ReportedView& view);

}  // namespace hippocrypt::app
