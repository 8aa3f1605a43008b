#pragma once
// Charts as inline SVG, coloured by the page's style sheet (report.css). All text that comes from
// outside is escaped. Every chart has a text for those who do not see it.

#include <cstdint>
#include <string>
#include <vector>

#include "app/records/plot/svg_chart.hpp"

namespace hippocrypt::app {

struct BarChart {
  std::string title;
  std::string x_label, y_label;
  std::vector<std::string> parts;  ///< names of what is stacked
  struct Bar {
    std::uint32_t x;
    std::vector<double> heights;  ///< as many as parts
  };
  std::vector<Bar> bars;
  std::string (*text_of)(double) = nullptr;  ///< of heights and ticks
};
std::string bar_chart(const BarChart& chart);

/// A dot where something was and a dot where it is now, a row each.
struct ChangeChart {
  std::string title;
  std::string x_label;
  struct Row {
    std::string name;
    double before, after;
  };
  std::vector<Row> rows;
};
std::string change_chart(const ChangeChart& chart);

/// Rows of cells; a cell is a letter that says what it is, and a sentence.
struct GridChart {
  std::string title;
  std::string x_label;
  std::uint32_t columns = 0;  ///< numbered from 1
  struct Cell {
    char kind = ' ';  ///< '+' contributed, or the letter of a cause; ' ' nothing known
    const char* css = "";
    std::string detail;  ///< shown when pointed at
  };
  struct Row {
    std::string name;
    std::vector<Cell> cells;  ///< as many as columns
  };
  std::vector<Row> rows;
};
/// Columns beyond 300 are put together, the worst of each group showing.
std::string grid_chart(const GridChart& chart);

}  // namespace hippocrypt::app
