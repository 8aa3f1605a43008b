#pragma once
// A chart with named points on its x axis, as a picture of its own.

#include <filesystem>

#include "app/records/report/chart.hpp"
#include "hippocrypt/result.hpp"

namespace hippocrypt::app {

/// Writes STEM.svg and STEM.png, in 1600 x 900 pixels. Errors: io.
Status write_chart_pictures(const LineChart& chart, const std::filesystem::path& stem);

}  // namespace hippocrypt::app
