#include "app/records/runs/trade_tables.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <nlohmann/json.hpp>

#include "base/text_table.hpp"

namespace hippocrypt::app {
namespace {

std::string trade_percent(const nlohmann::json& share) {
  return fmt::format("{:.1f}", 100 * share.get<double>());
}

TradeTable answered_table(const nlohmann::json& fields) {
  TradeTable table{
      {},
      "'at 95 %' is the percentage that --accuracy 0.95 answers, and 'surest 50 %' the "
      "accuracy of that half."};
  for (const nlohmann::json& field : fields) {
    std::vector<std::string> header{"field", "patients"};
    std::vector row{without_controls(field.at("field").get<std::string>()),
                    field.at("patients").dump()};
    for (const nlohmann::json& target : field.at("targets")) {
      header.push_back(fmt::format("at {:g} %", 100 * target.at("accuracy").get<double>()));
      const nlohmann::json& needed = target.at("patients_needed");
      row.push_back(field.at("patients") < needed ? "needs " + needed.dump()
                                                  : trade_percent(target.at("share")));
    }
    for (const std::size_t percent : {25U, 50U, 75U}) {
      header.push_back(fmt::format("surest {} %", percent));
      row.push_back(trade_percent(field.at("curve").at(percent / 5 - 1).at("accuracy")));
    }
    if (table.rows.empty()) table.rows.push_back(header);
    row.resize(table.rows.front().size());
    table.rows.push_back(std::move(row));
  }
  return table;
}

TradeTable delivered_table(const nlohmann::json& all) {
  if (all.empty()) return {};
  TradeTable table{
      {{"all rows", "right", "blank", "unlisted", "unknown", "values found least often"}},
      fmt::format("Without thresholds, {} % of the {} rows are right in every known field. No "
                  "target covers the unknown.",
                  trade_percent(all.at("accuracy")), all.at("cases").dump())};
  for (const nlohmann::json& field : all.at("fields")) {
    std::vector<std::string> worst;
    for (const nlohmann::json& one : field.at("worst")) {
      worst.push_back(fmt::format("{:.20} {:.0f} %", one.at("value").get<std::string>(),
                                  100 * one.at("recall").get<double>()));
    }
    table.rows.push_back({without_controls(field.at("field").get<std::string>()),
                          field.at("cases") > 0 ? trade_percent(field.at("accuracy")) + " %" : "-",
                          field.at("blank").dump(), field.at("unlisted").dump(),
                          field.at("unknown").dump(),
                          without_controls(fmt::to_string(fmt::join(worst, ", ")))});
  }
  return table;
}

TradeTable in_use_table(const nlohmann::json& measures) {
  TradeTable table{{{"in use", "checks", "target", "measured (95 %)", "verdict"}},
                   "These percentages come from the reviews of randomly drawn cases."};
  for (const nlohmann::json& one : measures) {
    table.rows.push_back({without_controls(one.at("field").get<std::string>() + ": " +
                                           one.at("measure").get<std::string>()),
                          one.at("checks").dump(), trade_percent(one.at("target")),
                          fmt::format("{} ({} to {})", trade_percent(one.at("value")),
                                      trade_percent(one.at("low")), trade_percent(one.at("high"))),
                          one.at("is_missed").get<bool>()    ? "missed"
                          : one.at("low") < one.at("target") ? "not certain yet"
                                                             : "met"});
  }
  return table;
}

}  // namespace

std::vector<TradeTable> trade_tables(const nlohmann::json& document) {
  std::vector tables{delivered_table(document.value("delivered", nlohmann::json::object())),
                     answered_table(document.value("answered", nlohmann::json::array())),
                     in_use_table(document.value("in_use", nlohmann::json::array()))};
  std::erase_if(tables, [](const TradeTable& table) { return table.rows.size() < 2; });
  return tables;
}

}  // namespace hippocrypt::app
