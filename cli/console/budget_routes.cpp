// What the accounts of this machine have spent, today and up to each run.

#include <algorithm>
#include <cmath>

#include "app/common/quantities.hpp"
#include "app/records/report/chart.hpp"
#include "cli/console/json_api.hpp"
#include "cli/console/routes.hpp"

namespace hippocrypt::cli {
namespace {

struct NamedHistory {
  std::string name;
  Json events;
};

/// JSON holds an infinite figure as null, and a chart leaves a gap for it.
double chart_value(const Json& event, const char* key) {
  const Json value = field_in(event, key);
  return value.is_number() ? value.get<double>() : HUGE_VAL;
}

/// Only a round moves to the right. Any other event is a step upwards, after the round before it.
std::pair<app::ChartSeries, app::ChartSeries> spending_and_limit(const NamedHistory& history) {
  app::ChartSeries spent{history.name, {{0, 0}}}, limit{"limit of " + history.name, {}};
  for (const Json& event : history.events) {
    const double before = spent.points.back().x;
    const double after = before + (text_in(event, "event") == "round" ? 1 : 0);
    spent.points.push_back({after, chart_value(event, "epsilon")});
    const double level = chart_value(event, "limit");
    if (limit.points.empty() || limit.points.back().y != level)
      limit.points.insert(limit.points.end(), 2, {before, level});
    limit.points.back().x = after;
  }
  return {std::move(spent), std::move(limit)};
}

/// A limit that has changed is a line of its own, unless there are too many lines to tell apart.
std::string history_chart(const std::vector<NamedHistory>& histories) {
  constexpr std::size_t most_with_limit_lines = 4;
  app::LineChart chart{
      "Epsilon spent by round, with each limit", "rounds so far", "epsilon spent", {}};
  chart.from_zero = chart.is_wide = true;
  chart.level_name = "limit";
  for (const NamedHistory& history : histories) {
    if (history.events.empty()) continue;
    auto [spent, limit] = spending_and_limit(history);
    chart.series.push_back(std::move(spent));
    const double last = limit.points.back().y;
    const bool is_constant =
        std::ranges::all_of(limit.points, [last](const auto& point) { return point.y == last; });
    if (!is_constant && histories.size() <= most_with_limit_lines) {
      chart.series.push_back(std::move(limit));
    } else if (std::isfinite(last) &&
               std::ranges::count(chart.levels, last, &app::ChartLevel::value) == 0) {
      chart.levels.push_back({last, "limit " + app::budget_text(last)});
    }
  }
  return app::line_chart(chart);
}

Result<Json> accounts_with_chart(const net::HttpCall& call) {
  HIPPOCRYPT_TRY(Json found, json_of({"budget", "--accounts"}, call.exchange));
  std::vector<NamedHistory> histories;
  for (const Json& account : found["accounts"]) {
    for (const Json& cohort : field_in(account, "cohorts")) {
      histories.push_back({text_in(account, "hospital") + ", cohort " + text_in(cohort, "cohort"),
                           field_in(cohort, "history")});
    }
  }
  found["chart"] = history_chart(histories);
  return found;
}

Result<Json> budget(const net::HttpCall& call, const Workplace& workplace) {
  HIPPOCRYPT_TRY(const auto folder, workplace.folder_of(call.names.front()));
  std::vector<std::string> arguments{"budget", folder.string()};
  for (const char* question : {"target-epsilon", "sigma-for-rounds"}) {
    add_flag(arguments, "--" + std::string{question}, call.parameter(question));
  }
  HIPPOCRYPT_TRY(Json found, json_of(std::move(arguments), call.exchange));
  if (found.contains("what_if")) return found;
  const Json& figures = found.contains("by_settings") ? found["by_settings"] : found;
  std::vector<NamedHistory> histories;
  for (const Json& hospital : field_in(figures, "hospitals"))
    histories.push_back({text_in(hospital, "name"), field_in(hospital, "history")});
  found["chart"] = history_chart(histories);
  return found;
}

Result<Json> statement(const net::HttpCall& call, const Workplace& workplace) {
  HIPPOCRYPT_TRY(const auto folder, workplace.folder_of(call.names.front()));
  HIPPOCRYPT_TRY(const std::string text,
                 output_of({"budget", folder.string(), "--statement"}, call.exchange));
  return Json{{"statement", text}};
}

}  // namespace

void add_budget_routes(net::HttpRouter& router, Workplace& workplace) {
  add_json(router, "GET", "/api/runs/*/budget",
           [&](const auto& call, const Json&) { return budget(call, workplace); });
  add_json(router, "GET", "/api/accounts",
           [](const auto& call, const Json&) { return accounts_with_chart(call); });
  add_json(router, "GET", "/api/runs/*/statement",
           [&](const auto& call, const Json&) { return statement(call, workplace); });
}

}  // namespace hippocrypt::cli
