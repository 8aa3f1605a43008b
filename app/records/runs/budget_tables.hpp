#pragma once
// The accounts of a run as tables for a terminal, with the remarks that qualify their figures.

#include <string>
#include <vector>

#include "app/records/runs/run_budgets.hpp"

namespace hippocrypt::app {

/// One row for each hospital and event, followed by the reasons of those that charge nothing.
std::string round_table(const std::vector<HospitalBudget>& budgets);
/// One row a hospital.
std::string summary_table(const std::vector<HospitalBudget>& budgets, bool is_whole = true);
/// Returns that table with its explanation and remarks. Unless it `is_whole`, it has at most 20
/// lines, and keeps the accounts that have spent the most.
std::string accounts_summary(const std::string& run, std::vector<HospitalBudget> budgets,
                             bool is_whole);

}  // namespace hippocrypt::app
