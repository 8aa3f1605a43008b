#pragma once
// Draws a line chart as a picture of its own, with Cairo.

#include <filesystem>

#include "app/records/plot/line_chart.hpp"
#include "hippocrypt/result.hpp"

namespace hippocrypt::app {

/// Writes 1600 x 900 pixels. Errors: io (the file cannot be written, named with the cause).
Status write_png(const LineChart& chart, const std::filesystem::path& file);
/// The same as scalable graphics. Errors: io.
Status write_svg(const LineChart& chart, const std::filesystem::path& file);

}  // namespace hippocrypt::app
