#pragma once
// The events of an account's history as JSON and as text, for every view that lists them.

#include <nlohmann/json.hpp>
#include <optional>
#include <string>

#include "privacy/ledger/budget_report.hpp"

namespace hippocrypt::app {

/// Returns what is left of a limit, rounded down so that it adds up with what is spent.
double left_of(double limit, double epsilon);

/// Sets `limit`, `left` and `limit_delta`. An infinite or unknown limit is null.
void add_limit(nlohmann::ordered_json& object, const std::optional<double>& limit, double epsilon,
               double delta);

/// Returns [{event, run, round, steps, epsilon, delta, limit, left, time, ...}].
nlohmann::ordered_json history_json(const privacy::BudgetReport& report);

/// Returns the epsilon after the event as a cell of a table, with the second one if the account
/// has one.
std::string spent_cell_of(const privacy::BudgetReportRow& event,
                          std::optional<privacy::Collusion> second);

/// Returns what was left of the limit of the event's time, as a cell of a table.
std::string left_cell(const privacy::BudgetReportRow& event);

/// Returns a line with the time and the reason of an event that charges nothing.
std::string reason_line(const std::string& subject, const privacy::BudgetReportRow& event);

}  // namespace hippocrypt::app
