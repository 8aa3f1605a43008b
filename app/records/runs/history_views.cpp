#include "app/records/runs/history_views.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <cmath>

#include "app/common/json_output.hpp"
#include "app/common/quantities.hpp"
#include "privacy/statement/spending.hpp"

namespace hippocrypt::app {

double left_of(double limit, double epsilon) {
  return std::isinf(limit) ? limit : std::floor(std::max(0.0, limit - epsilon) * 1e4 + 1e-9) / 1e4;
}

void add_limit(nlohmann::ordered_json& object, const std::optional<double>& limit, double epsilon,
               double delta) {
  object["limit"] = or_null(limit);
  object["left"] = limit ? nlohmann::ordered_json(left_of(*limit, epsilon)) : nullptr;
  object["limit_delta"] = limit ? nlohmann::ordered_json(delta) : nullptr;
}

nlohmann::ordered_json history_json(const privacy::BudgetReport& report) {
  auto events = nlohmann::ordered_json::array();
  for (const privacy::BudgetReportRow& event : report.history) {
    nlohmann::ordered_json& json = events.emplace_back();
    json["event"] = to_string(event.kind);
    json["run"] = event.run;
    json["round"] = event.round;
    json["steps"] = event.steps;
    json["epsilon"] = event.epsilon;
    json["delta"] = event.delta;
    add_limit(json, event.limit, event.epsilon, event.delta);
    json["time"] = utc_text(event.unix_time_s);
    if (event.kind == privacy::AccountEvent::round) json["phase"] = event.phase();
    if (!event.is_charge()) json["reason"] = event.reason;
    if (report.collusion) json["collusion_epsilon"] = event.collusion_epsilon;
  }
  return events;
}

std::string spent_cell_of(const privacy::BudgetReportRow& event,
                          std::optional<privacy::Collusion> second) {
  if (second) second->epsilon = event.collusion_epsilon;
  return privacy::spent_cell({event.epsilon, second});
}

std::string left_cell(const privacy::BudgetReportRow& event) {
  return event.limit ? budget_figure(left_of(*event.limit, event.epsilon)) : "-";
}

std::string reason_line(const std::string& subject, const privacy::BudgetReportRow& event) {
  return fmt::format("{}: at {} UTC, {}\n", subject, utc_text(event.unix_time_s), event.reason);
}

}  // namespace hippocrypt::app
