#pragma once
// Arranges the parts of a run's report: charts side by side, and sections that fold away.

#include <string>

#include "app/records/page/svg_text.hpp"
#include "app/records/report/report_data.hpp"

namespace hippocrypt::app {

/// Returns a section that shows only its heading until it is opened.
inline std::string html_fold(const std::string& heading, const std::string& body) {
  return "<section class=\"fold\"><details><summary><h2>" + markup_text(heading) +
         "</h2></summary>\n" + body + "</details></section>\n";
}

inline std::string html_figure(const std::string& heading, const std::string& chart) {
  return "<div><h3>" + markup_text(heading) + "</h3>\n" + chart + "</div>\n";
}

inline std::string html_figures(const std::string& figures) {
  return "<div class=\"charts\">\n" + figures + "</div>\n";
}

/// Draws each hospital's epsilon by round, which stands beside the losses.
std::string epsilon_chart(const ReportData& data);
/// Returns the figure of the second epsilon, or nothing without shared noise.
std::string collusion_figure(const ReportData& data);

}  // namespace hippocrypt::app
