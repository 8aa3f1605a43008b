#include "app/records/plot/cairo_plot.hpp"

#include <cairo-svg.h>
#include <cairo.h>
#include <fmt/core.h>

#include <algorithm>
#include <array>
#include <cmath>
#include <memory>
#include <numbers>

#include "app/records/plot/epsilon_plot.hpp"
#include "base/utf8.hpp"

namespace hippocrypt::app {
namespace {

constexpr int picture_width = 1600, picture_height = 900;

struct Colour {
  double red, green, blue, alpha = 1;
};

// Okabe and Ito's palette, which the colour-blind can tell apart.
constexpr std::array<Colour, 7> palette{{{0.00, 0.45, 0.70},
                                         {0.84, 0.37, 0.00},
                                         {0.00, 0.62, 0.45},
                                         {0.80, 0.47, 0.65},
                                         {0.90, 0.62, 0.00},
                                         {0.34, 0.71, 0.91},
                                         {0.25, 0.25, 0.25}}};
constexpr Colour ink{0.13, 0.13, 0.13}, faint{0.86, 0.86, 0.86}, grey{0.13, 0.13, 0.13, 0.6};

struct Pen {
  Colour colour;
  double thickness = 1;
  double dash = 0;  ///< the length of dashes and of their gaps; 0: a solid line
};

AxisRange range_of_values(const LineChart& chart) {
  std::vector<double> values;
  if (chart.from_zero) values.push_back(0);
  for (const ChartLevel& level : chart.levels) values.push_back(level.value);
  for (const ChartSeries& series : chart.series) {
    for (const Point& point : series.points)
      values.insert(values.end(), {point.y - point.margin, point.y + point.margin});
    for (const Point& point : series.bound) values.push_back(point.y);
  }
  std::erase_if(values, [](double value) { return !std::isfinite(value); });
  if (values.empty()) values.push_back(0);
  return axis_range(std::ranges::min(values), std::ranges::max(values), 6);
}

/// Named places lie in the middle of equal parts, and numbers run from 0 to the largest.
AxisRange range_of_places(const LineChart& chart) {
  if (!chart.x_names.empty()) return {-0.5, static_cast<double>(chart.x_names.size()) - 0.5, 1};
  double last = 1;
  for (const ChartSeries& series : chart.series) {
    for (const Point& point : series.points) last = std::max(last, point.x);
  }
  return {0, last, std::max(1.0, tick_step(last, 10))};
}

class ChartPainter {
 public:
  ChartPainter(cairo_t* context, const LineChart& chart)
      : cairo_{context}, chart_{chart}, x_{range_of_places(chart)}, y_{range_of_values(chart)} {}

  void draw() {
    cairo_set_source_rgb(cairo_, 1, 1, 1);
    cairo_paint(cairo_);
    cairo_select_font_face(cairo_, "sans-serif", CAIRO_FONT_SLANT_NORMAL, CAIRO_FONT_WEIGHT_NORMAL);
    cairo_set_line_join(cairo_, CAIRO_LINE_JOIN_ROUND);
    draw_axes();
    for (const ChartLevel& mark : chart_.marks) {
      line({grey, 1.5, 3}, x_of(mark.value), top, x_of(mark.value), bottom_);
      text(x_of(mark.value) + 6, bottom_ - 12, small_font, start, mark.label);
    }
    for (std::size_t i = 0; i < chart_.series.size(); ++i) draw_series(i);
    for (const ChartLevel& level : chart_.levels) {
      const Pen pen{grey, 2.5, 9};
      if (std::isfinite(level.value)) line(pen, left, y_of(level.value), right, y_of(level.value));
      draw_legend_entry(pen, level.label);
    }
    if (!chart_.bound_name.empty()) draw_legend_entry({ink, 2, 3}, chart_.bound_name);
    if (!chart_.caption.empty()) text(left, top - 28, font, start, chart_.title);
    double y = bottom_ + 80;
    for (const std::string& sentence : chart_.caption)
      text(left, y += caption_line, small_font, start, sentence);
  }

 private:
  static constexpr double left = 150, right = 1130, top = 70, legend_x = right + 30;
  static constexpr double font = 26, small_font = 18, caption_line = 27;
  /// These are the shares of a text's width that lie before its place.
  static constexpr double start = 0, middle = 0.5, end = 1;

  double x_of(double x) const { return left + (right - left) * (x - x_.low) / (x_.high - x_.low); }
  double y_of(double y) const {
    return bottom_ - (bottom_ - top) * (y - y_.low) / (y_.high - y_.low);
  }

  void take(const Pen& pen) {
    const Colour& colour = pen.colour;
    cairo_set_source_rgba(cairo_, colour.red, colour.green, colour.blue, colour.alpha);
    cairo_set_line_width(cairo_, pen.thickness);
    cairo_set_dash(cairo_, &pen.dash, pen.dash > 0 ? 1 : 0, 0);
  }

  void line(const Pen& pen, double x1, double y1, double x2, double y2) {
    take(pen);
    cairo_move_to(cairo_, x1, y1);
    cairo_line_to(cairo_, x2, y2);
    cairo_stroke(cairo_);
  }

  void join(const Pen& pen, const std::vector<Point>& points) {
    take(pen);
    for (const Point& point : points) {
      if (std::isfinite(point.y)) cairo_line_to(cairo_, x_of(point.x), y_of(point.y));
    }
    cairo_stroke(cairo_);
  }

  void text(double x, double y, double size, double anchor, const std::string& words) {
    take({ink, 1});
    cairo_set_font_size(cairo_, size);
    cairo_text_extents_t extents;
    cairo_text_extents(cairo_, words.c_str(), &extents);
    cairo_move_to(cairo_, x - anchor * extents.x_advance, y);
    cairo_show_text(cairo_, words.c_str());
    cairo_new_path(cairo_);
  }

  void draw_axes() {
    for (long i = 0; i <= std::lround((y_.high - y_.low) / y_.step); ++i) {
      const double value = y_.low + static_cast<double>(i) * y_.step;
      line({faint, 1.5}, left, y_of(value), right, y_of(value));
      text(left - 14, y_of(value) + 9, font, end,
           tick_text(std::abs(value) < y_.step / 2 ? 0 : value));
    }
    const std::size_t names = chart_.x_names.size();
    // Long names take turns on two lines.
    const bool has_two_lines = !chart_.is_joined && names > 3;
    for (std::size_t i = 0; static_cast<double>(i) * x_.step <= x_.high; ++i) {
      const double place = static_cast<double>(i) * x_.step;
      text(x_of(place), bottom_ + (has_two_lines && i % 2 == 1 ? 72 : 36), font, middle,
           names == 0 ? tick_text(place)
                      : shown(chart_.x_names[i], std::max<std::size_t>(8, 120 / names)));
    }
    line({ink, 2}, left, top, left, bottom_);
    line({ink, 2}, left, bottom_, right, bottom_);
    text((left + right) / 2, bottom_ + (has_two_lines ? 108 : 72), font, middle, chart_.x_label);
    cairo_save(cairo_);
    cairo_translate(cairo_, 45, (top + bottom_) / 2);
    cairo_rotate(cairo_, -std::numbers::pi / 2);
    text(0, 0, font, middle, chart_.y_label);
    cairo_restore(cairo_);
  }

  void draw_series(std::size_t index) {
    constexpr std::size_t most_dots = 41;
    const ChartSeries& series = chart_.series[index];
    // Curves that lie on each other stay visible, because the first is the widest.
    const std::size_t above = chart_.x_names.empty() ? chart_.series.size() - 1 - index : 0;
    const Pen pen{palette.at(index % palette.size()), 4 + 3 * static_cast<double>(above)};
    join({pen.colour, 2, 3}, series.bound);
    if (chart_.is_joined) join(pen, series.points);
    for (const Point& point : series.points) {
      if (!std::isfinite(point.y) || (chart_.is_joined && series.points.size() > most_dots))
        continue;
      const double x = x_of(point.x);
      take(pen);
      cairo_arc(cairo_, x, y_of(point.y), 4 + pen.thickness, 0, 2 * std::numbers::pi);
      cairo_fill(cairo_);
      if (!(point.margin > 0)) continue;
      const double low = y_of(point.y - point.margin), high = y_of(point.y + point.margin);
      line({pen.colour, 2.5}, x, low, x, high);
      for (const double y : {low, high}) line({pen.colour, 2.5}, x - 10, y, x + 10, y);
    }
    draw_legend_entry(pen, series.name, series.detail);
  }

  /// A long name without a detail continues on the detail's line.
  void draw_legend_entry(const Pen& pen, std::string name, std::string detail = {}) {
    constexpr std::size_t name_bytes = 30, detail_bytes = 42;
    const std::size_t space = std::min(name.rfind(" (", name_bytes), name.rfind(' ', name_bytes));
    if (detail.empty() && name.size() > name_bytes && space != std::string::npos) {
      detail = shown(name.substr(space + 1), detail_bytes);
      name.resize(space);
    }
    line(pen, legend_x, legend_y_, legend_x + 34, legend_y_);
    text(legend_x + 46, legend_y_ + 8, font - 3, start, shown(name, name_bytes));
    if (!detail.empty()) legend_y_ += 24;
    text(legend_x + 46, legend_y_ + 8, small_font, start, detail);
    legend_y_ += 44;
  }

  cairo_t* cairo_;
  const LineChart& chart_;
  const AxisRange x_, y_;
  const double bottom_ =
      picture_height - 120 - caption_line * static_cast<double>(chart_.caption.size());
  double legend_y_ = top + 10;
};

using SurfacePointer = std::unique_ptr<cairo_surface_t, decltype(&cairo_surface_destroy)>;

cairo_status_t draw_on(const SurfacePointer& surface, const LineChart& chart) {
  const std::unique_ptr<cairo_t, decltype(&cairo_destroy)> context{cairo_create(surface.get()),
                                                                   &cairo_destroy};
  ChartPainter{context.get(), chart}.draw();
  return cairo_status(context.get());
}

Status written(const std::filesystem::path& file, cairo_status_t status) {
  if (status == CAIRO_STATUS_SUCCESS) return {};
  return Error{Errc::io,
               fmt::format("cannot write {}: {}; does its folder exist, and may you write there?",
                           file.string(), cairo_status_to_string(status))};
}

}  // namespace

Status write_png(const LineChart& chart, const std::filesystem::path& file) {
  const SurfacePointer surface{
      cairo_image_surface_create(CAIRO_FORMAT_RGB24, picture_width, picture_height),
      &cairo_surface_destroy};
  HIPPOCRYPT_TRY_VOID(written(file, draw_on(surface, chart)));
  return written(file, cairo_surface_write_to_png(surface.get(), file.c_str()));
}

Status write_svg(const LineChart& chart, const std::filesystem::path& file) {
  const SurfacePointer surface{
      cairo_svg_surface_create(file.c_str(), picture_width, picture_height),
      &cairo_surface_destroy};
  HIPPOCRYPT_TRY_VOID(written(file, draw_on(surface, chart)));
  cairo_surface_finish(surface.get());
  return written(file, cairo_surface_status(surface.get()));
}

}  // namespace hippocrypt::app
