// Who was in which round, and why not.

#include <fmt/format.h>

#include <algorithm>

#include "app/records/page/svg_text.hpp"
#include "app/records/report/chart.hpp"
#include "app/records/report/html_parts.hpp"
#include "app/records/report/layout.hpp"

namespace hippocrypt::app {
namespace {

using federation::metrics::Hospital;

struct Cause {
  const char* name;  ///< as federation::AbsenceCause has it
  char letter;
  const char* css;
  const char* meaning;
};
constexpr Cause causes[] = {
    {"contributed", '+', "in", "in the sum"},
    {"silent", 'S', "out", "silent: no heartbeat, or its connection was lost"},
    {"late", 'L', "late", "late: connected, but missed the deadline"},
    {"failed", 'F', "out", "failed: it reported that it cannot contribute"},
    {"sat out", 'B', "sat", "skipped: its privacy budget does not allow the round"},
    {"refused", 'R', "out", "refused: what it sent could not be used"},
    {"never joined", 'N', "out", "had not joined yet"}};

Cause cause_named(const std::string& status) {
  for (const Cause& cause : causes) {
    if (status == cause.name) return cause;
  }
  return {"", status.empty() ? ' ' : '?', "out", ""};
}

std::string cause_text(const Hospital& part) {
  const std::string status = part.status == "sat out" ? "skipped" : part.status;
  return part.detail.empty() ? status : status + ": " + part.detail;
}

std::string key(const GridChart& chart) {
  std::string out = "<ul class=\"legend\">";
  for (const Cause& cause : causes) {
    const bool used = std::any_of(chart.rows.begin(), chart.rows.end(), [&](const auto& row) {
      return std::any_of(row.cells.begin(), row.cells.end(),
                         [&](const auto& cell) { return cell.kind == cause.letter; });
    });
    if (!used) continue;
    out += fmt::format("<li><span class=\"key {}\">{}</span> {}</li>", cause.css,
                       cause.letter == '+' ? std::string{"&#160;"} : std::string(1, cause.letter),
                       markup_text(cause.meaning));
  }
  return out + "</ul>\n";
}

/// Consecutive rounds with the same cause are one row.
std::vector<std::vector<std::string>> absences(
    const ReportData& data, const std::vector<federation::metrics::Round>& rounds) {
  std::vector<std::vector<std::string>> rows;
  for (const auto& name : hospitals_of(data)) {
    const auto& parts = data.history.hospitals.at(name);
    std::uint32_t first = 0;
    std::string cause;  // in the round before; empty: it was not absent
    for (const auto& round : rounds) {
      const auto part = parts.find(round.round);
      const bool absent = part != parts.end() && part->second.status != "contributed" &&
                          !part->second.status.empty();
      const std::string why = absent ? cause_text(part->second) : std::string{};
      if (absent && why == cause) {
        rows.back()[1] = fmt::format("{} to {}", first, round.round);
      } else if (absent) {
        first = round.round;
        rows.push_back({name, std::to_string(first), why});
      }
      cause = why;
    }
  }
  return rows;
}

std::size_t absences_of(const GridChart::Row& row) {
  return static_cast<std::size_t>(
      std::count_if(row.cells.begin(), row.cells.end(),
                    [](const auto& cell) { return cell.kind != '+' && cell.kind != ' '; }));
}

/// Those that missed most rounds, and all when asked for.
std::string long_grid_chart(const GridChart& chart) {
  GridChart missing = chart;
  auto& rows = missing.rows;
  std::erase_if(rows, [](const auto& row) { return absences_of(row) == 0; });
  std::stable_sort(rows.begin(), rows.end(),
                   [](const auto& a, const auto& b) { return absences_of(a) > absences_of(b); });
  std::string text = fmt::format("{} of {} hospitals took part in every round.",
                                 chart.rows.size() - rows.size(), chart.rows.size());
  if (rows.size() > many_hospitals) {
    text += fmt::format(" Of the others the {} that missed the most are shown.", many_hospitals);
    rows.resize(many_hospitals);
  }
  return html_paragraph(text) + (rows.empty() ? "" : grid_chart(missing)) +
         html_details(fmt::format("All {} hospitals", chart.rows.size()), grid_chart(chart));
}

}  // namespace

std::string participation_section(const ReportData& data) {
  const auto rounds = rounds_of(data);
  GridChart chart{"Hospitals by round: who contributed, and why not", "round", 0, {}};
  for (const auto& round : rounds) chart.columns = std::max(chart.columns, round.round);
  for (const auto& name : hospitals_of(data)) {
    GridChart::Row row{name, std::vector<GridChart::Cell>(chart.columns)};
    for (const auto& [number, part] : data.history.hospitals.at(name)) {
      if (number < 1 || number > chart.columns) continue;
      const Cause cause = cause_named(part.status);
      row.cells[number - 1] = {cause.letter, cause.css,
                               cause.letter == '+' ? "" : cause_text(part)};
    }
    chart.rows.push_back(std::move(row));
  }
  const bool is_long = chart.rows.size() >= many_hospitals && chart.columns > 0;
  std::string body = (is_long ? long_grid_chart(chart) : grid_chart(chart)) + key(chart);
  const auto rows = absences(data, rounds);
  const std::string table =
      html_table({{"hospital", "name"}, {"rounds", "number"}, {"cause", "text"}}, rows);
  constexpr std::size_t most_open = 12;
  if (rows.empty() && chart.columns > 0) {
    body += html_paragraph("Every hospital took part in every round.");
  } else if (rows.size() > most_open) {
    body += html_details(fmt::format("All {} absences with their causes", rows.size()), table);
  } else if (!rows.empty()) {
    body += "<h3>Absences</h3>\n" + table;
  }
  return html_fold("Participation", body);
}

}  // namespace hippocrypt::app
