// How a simulation has divided its patients among the hospitals.

#include <fmt/format.h>

#include <algorithm>

#include "app/records/report/chart.hpp"
#include "app/records/report/html_parts.hpp"

namespace hippocrypt::app {
namespace {

/// The style sheet has a colour for each of them, and one for all others.
constexpr std::size_t most_drawn_values = 7;

std::string partition_chart(const federation::Partition& partition) {
  std::vector<std::string> values = partition.values();
  const bool has_others = values.size() > most_drawn_values;
  values.resize(std::min(values.size(), most_drawn_values));
  BarChart chart{"Training patients of each hospital, by " + partition.column,
                 "hospital",
                 "training patients",
                 values,
                 {},
                 tick_text};
  if (has_others) chart.parts.emplace_back("other values");
  for (const federation::Partition::Part& part : partition.parts) {
    BarChart::Bar bar{static_cast<std::uint32_t>(chart.bars.size() + 1), {}};
    std::size_t others = part.size();
    for (const std::string& value : values) {
      const std::size_t count = part.patients.contains(value) ? part.patients.at(value) : 0;
      bar.heights.push_back(static_cast<double>(count));
      others -= count;
    }
    if (has_others) bar.heights.push_back(static_cast<double>(others));
    chart.bars.push_back(std::move(bar));
  }
  return bar_chart(chart);
}

}  // namespace

std::string partition_section(const ReportData& data) {
  std::string body;
  for (const federation::Partition& partition : data.partitions) {
    body += html_paragraph(fmt::format("{} The bars are {} to {}.", partition.sentence(),
                                       partition.parts.front().hospital,
                                       partition.parts.back().hospital)) +
            partition_chart(partition);
  }
  return body.empty() ? body : html_section("The hospitals' patients", body);
}

}  // namespace hippocrypt::app
