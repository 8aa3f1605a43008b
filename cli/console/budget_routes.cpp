// What the accounts of this machine have spent, today and up to each run.

#include "app/common/quantities.hpp"
#include "app/records/report/chart.hpp"
#include "cli/console/json_api.hpp"
#include "cli/console/routes.hpp"

namespace hippocrypt::cli {
namespace {

std::string budget_chart(const Json& curves) {
  app::LineChart chart{"Epsilon spent by round, with each budget", "round", "epsilon spent", {}};
  chart.from_zero = true;
  for (const Json& curve : curves) {
    app::ChartSeries series{text_in(curve, "name"), {{0, 0}}};
    for (const Json& epsilon : field_in(curve, "epsilons")) {
      series.points.push_back({static_cast<double>(series.points.size()),
                               epsilon.is_number() ? epsilon.get<double>() : HUGE_VAL});
    }
    if (const Json limit = field_in(curve, "budget"); limit.is_number()) {
      const double value = limit.get<double>();
      series.name += " (budget " + app::budget_text(value) + ')';
      if (std::ranges::count(chart.levels, value, &app::ChartLevel::value) == 0)
        chart.levels.push_back({value, "budget " + app::budget_text(value)});
    }
    chart.series.push_back(std::move(series));
  }
  chart.is_wide = true;
  return app::line_chart(chart);
}

Result<Json> budget(const net::HttpCall& call, const Workplace& workplace) {
  HIPPOCRYPT_TRY(const auto folder, workplace.folder_of(call.names.front()));
  std::vector<std::string> arguments{"budget", folder.string()};
  for (const char* question : {"target-epsilon", "sigma-for-rounds"}) {
    add_flag(arguments, "--" + std::string{question}, call.parameter(question));
  }
  HIPPOCRYPT_TRY(Json found, json_of(std::move(arguments), call.exchange));
  if (found.contains("curves")) found["chart"] = budget_chart(field_in(found, "curves"));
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
  add_json(router, "GET", "/api/accounts", [](const auto& call, const Json&) {
    return json_of({"budget", "--accounts"}, call.exchange);
  });
  add_json(router, "GET", "/api/runs/*/statement",
           [&](const auto& call, const Json&) { return statement(call, workplace); });
}

}  // namespace hippocrypt::cli
