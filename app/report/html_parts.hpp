#pragma once
// The elements of pages, and the sections of a run's report.

#include <string>
#include <string_view>
#include <vector>

#include "app/common/quantities.hpp"
#include "app/report/report_data.hpp"

namespace hippocrypt::app {

/// The text of an embedded file, by its name without folder and extension.
std::string_view report_asset(std::string_view name);

/// A whole page with the style sheet. Title and footer are escaped here.
std::string html_page(const std::string& title, const std::string& body, const std::string& footer);

struct HtmlColumn {
  std::string header;
  const char* css = "";  ///< of its cells: "number", "name", "text" or nothing
};
/// Cells are escaped here.
std::string html_table(const std::vector<HtmlColumn>& columns,
                       const std::vector<std::vector<std::string>>& rows,
                       const std::string& caption = "");
/// The same, but above 15 rows only the first few, and all of them when asked for.
std::string html_long_table(const std::string& what, const std::vector<HtmlColumn>& columns,
                            const std::vector<std::vector<std::string>>& rows);
std::string html_section(const std::string& heading, const std::string& body);
std::string html_paragraph(const std::string& text);
/// Shown when asked for.
std::string html_details(const std::string& summary, const std::string& body);

/// Returns what the guarantee covers, does not cover and assumes, as three lists.
std::string claim_lists();

/// Rounds on record that the run can have had: nothing else's numbers are believed.
std::vector<federation::metrics::Round> rounds_of(const ReportData& data);

/// From so many hospitals on a chart shows some of them, and all when asked for.
inline constexpr std::size_t many_hospitals = 60;

/// Names in the record's order, then those that only the metrics know.
std::vector<std::string> hospitals_of(const ReportData& data);

std::string header_section(const ReportData& data);
std::string comparison_section(const ReportData& data);
std::string fact_section(const ReportData& data);
std::string label_section(const ReportData& data);
std::string loss_section(const ReportData& data);
std::string privacy_section(const ReportData& data);
std::string participation_section(const ReportData& data);
std::string cost_section(const ReportData& data);
std::string settings_section(const ReportData& data);

}  // namespace hippocrypt::app
