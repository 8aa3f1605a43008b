#pragma once
// Draws a line chart as inline SVG for a page, whose style sheet colours it. Every party links it.

#include <string>

#include "app/records/plot/line_chart.hpp"

namespace hippocrypt::app {

/// Lines with a legend. Equal series become one. Above eight, they are thin and alike, and their
/// mean is drawn over them. Without a finite point: a sentence instead of a chart.
std::string line_chart(const LineChart& chart);

}  // namespace hippocrypt::app
