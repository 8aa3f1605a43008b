#pragma once
// A run as one HTML page that needs nothing else.

#include <string>

#include "app/records/report/report_data.hpp"

namespace hippocrypt::app {

/// Well-formed as XML, too. Refers to nothing outside itself; every text is escaped.
std::string html_report(const ReportData& data);

}  // namespace hippocrypt::app
