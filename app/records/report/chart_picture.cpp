#include "app/records/report/chart_picture.hpp"

#include <algorithm>
#include <cmath>

#include "app/records/plot/canvas.hpp"
#include "app/records/plot/epsilon_plot.hpp"
#include "base/utf8.hpp"

namespace hippocrypt::app {
namespace {

AxisRange range_of_values(const LineChart& chart) {
  std::vector<double> values;
  if (chart.from_zero) values.push_back(0);
  for (const ChartLevel& level : chart.levels) values.push_back(level.value);
  for (const ChartSeries& series : chart.series) {
    for (const Point& point : series.points)
      values.insert(values.end(), {point.y - point.margin, point.y + point.margin});
  }
  std::erase_if(values, [](double value) { return !std::isfinite(value); });
  if (values.empty()) values.push_back(0);
  return axis_range(std::ranges::min(values), std::ranges::max(values), 6);
}

class ChartPicture : private Canvas {
 public:
  ChartPicture(cairo_t* context, const LineChart& chart)
      : Canvas{context}, chart_{chart}, range_{range_of_values(chart)} {}

  void draw() {
    draw_axes();
    double legend_y = top + 10;
    for (std::size_t i = 0; i < chart_.series.size(); ++i, legend_y += legend_line) {
      colour(palette.at(i % palette.size()));
      draw_series(chart_.series[i]);
      dot(legend_x + 17, legend_y, 8);
      draw_legend_entry(legend_y, chart_.series[i].name);
    }
    for (const ChartLevel& level : chart_.levels) {
      colour(ink, 0.6);
      dashes(10, 7);
      line(left, y_of(level.value), right, y_of(level.value), 2.5);
      draw_legend_entry(legend_y, level.label);
      dashes(0, 0);
      legend_y += legend_line;
    }
  }

 private:
  static constexpr double left = 150, right = 1130, top = 50, bottom = 760;
  static constexpr double legend_x = right + 30, legend_line = 44, font = 26;

  double x_of(double place) const {
    return left + (right - left) * (place + 0.5) / static_cast<double>(chart_.x_names.size());
  }
  double y_of(double value) const {
    return bottom - (bottom - top) * (value - range_.low) / (range_.high - range_.low);
  }

  void draw_axes() {
    const long ticks = std::lround((range_.high - range_.low) / range_.step);
    for (long i = 0; i <= ticks; ++i) {
      const double value = range_.low + static_cast<double>(i) * range_.step;
      colour(faint);
      line(left, y_of(value), right, y_of(value), 1.5);
      text(left - 14, y_of(value) + 9, font, Anchor::end,
           tick_text(std::abs(value) < range_.step / 2 ? 0 : value));
    }
    const std::size_t names = chart_.x_names.size();
    for (std::size_t i = 0; i < names; ++i) {
      // Long names take turns on two lines.
      const double below = !chart_.is_joined && names > 3 && i % 2 == 1 ? 76 : 40;
      text(x_of(static_cast<double>(i)), bottom + below, font, Anchor::middle,
           shown(chart_.x_names[i], std::max<std::size_t>(8, 120 / names)));
    }
    line(left, top, left, bottom, 2);
    line(left, bottom, right, bottom, 2);
    text((left + right) / 2, bottom + 100, font + 2, Anchor::middle, chart_.x_label);
    vertical_text(45, (top + bottom) / 2, font + 2, chart_.y_label);
  }

  void draw_series(const ChartSeries& series) {
    const Point* last = nullptr;
    for (const Point& point : series.points) {
      if (!std::isfinite(point.y)) continue;
      const double x = x_of(point.x);
      if (last != nullptr && chart_.is_joined)
        line(x_of(last->x), y_of(last->y), x, y_of(point.y), 4);
      dot(x, y_of(point.y), 8);
      last = &point;
      if (!(point.margin > 0)) continue;
      const double low = y_of(point.y - point.margin), high = y_of(point.y + point.margin);
      line(x, low, x, high, 2.5);
      for (const double y : {low, high}) line(x - 10, y, x + 10, y, 2.5);
    }
  }

  void draw_legend_entry(double y, const std::string& name) {
    line(legend_x, y, legend_x + 34, y, 3);
    text(legend_x + 46, y + 8, font - 3, Anchor::start, shown(name, 30));
  }

  const LineChart& chart_;
  const AxisRange range_;
};

}  // namespace

Status write_chart_pictures(const LineChart& chart, const std::filesystem::path& stem) {
  HIPPOCRYPT_CHECK(!chart.x_names.empty());
  const auto draw = [&chart](cairo_t* context) { ChartPicture{context, chart}.draw(); };
  HIPPOCRYPT_TRY_VOID(draw_svg(stem.string() + ".svg", draw));
  return draw_png(stem.string() + ".png", draw);
}

}  // namespace hippocrypt::app
