#include "app/records/plot/cairo_plot.hpp"

#include <algorithm>
#include <cmath>
#include <set>

#include <fmt/core.h>
#include "app/records/plot/canvas.hpp"
#include "privacy/statement/figures.hpp"

namespace hippocrypt::app {
namespace {

constexpr double left = 110.0;
constexpr double right = 1290.0;
constexpr double top = 80.0;
constexpr double line_height = 27.0;

constexpr Colour budget_colour{0.75, 0.10, 0.10};

class Picture : private Canvas {
 public:
  Picture(cairo_t* context, const EpsilonPlot& plot)
      : Canvas{context},
        plot_{plot},
        bottom_{height - 95.0 - line_height * static_cast<double>(plot.caption.size())},
        scale_{epsilon_scale(plot, 6)},
        rounds_{static_cast<double>(longest(plot))} {}

  void draw() {
    text(left, 48.0, 26.0, Anchor::start, plot_.title);
    draw_grid();
    draw_boundaries();
    cairo_save(context());
    cairo_rectangle(context(), left, top - 12.0, right - left + 18.0, bottom_ - top + 14.0);
    cairo_clip(context());
    draw_budgets();
    for (std::size_t i = 0; i < plot_.curves.size(); ++i) draw_curve(i);
    cairo_restore(context());
    draw_legend();
    double y = bottom_ + 92.0;
    for (const std::string& line : plot_.caption) {
      text(left, y, 18.0, Anchor::start, line);
      y += line_height;
    }
  }

 private:
  double x_of(double rounds) const { return left + (right - left) * rounds / rounds_; }
  double y_of(double epsilon) const { return bottom_ - (bottom_ - top) * epsilon / scale_.top; }
  static const Colour& colour_of(std::size_t curve) { return palette[curve % palette.size()]; }

  void draw_grid() {
    for (double value = 0.0; value <= scale_.top * (1.0 + 1e-9); value += scale_.step) {
      colour(faint);
      line(left, y_of(value), right, y_of(value), 1.0);
      text(left - 12.0, y_of(value) + 6.0, 18.0, Anchor::end, tick_text(value));
    }
    const double step = std::max(1.0, axis_scale(rounds_, 10).step);
    for (double round = 0.0; round <= rounds_; round += step) {
      colour(ink);
      line(x_of(round), bottom_, x_of(round), bottom_ + 7.0, 1.5);
      text(x_of(round), bottom_ + 30.0, 18.0, Anchor::middle, tick_text(round));
    }
    colour(ink);
    line(left, top, left, bottom_, 1.5);
    line(left, bottom_, right, bottom_, 1.5);
    text(0.5 * (left + right), bottom_ + 60.0, 20.0, Anchor::middle,
         "rounds on the data set, all runs");
    vertical_text(38.0, 0.5 * (top + bottom_), 20.0, "epsilon spent");
  }
  void draw_boundaries() {
    std::set<std::pair<std::size_t, std::string>> named;
    for (const EpsilonCurve& curve : plot_.curves) {
      for (const RunBoundary& boundary : curve.boundaries) {
        const double x = x_of(static_cast<double>(boundary.rounds_before));
        colour(ink, 0.45);
        dashes(2.0, 5.0);
        line(x, top, x, bottom_, 1.5);
        dashes(0.0, 0.0);
        // Hospitals' runs often begin together: one name is enough.
        const bool is_first = named.emplace(boundary.rounds_before, boundary.run).second;
        if (is_first) text(x + 6.0, bottom_ - 12.0, 16.0, Anchor::start, boundary.run);
      }
    }
  }
  void draw_budgets() {
    for (const double budget : budgets_of(plot_)) {
      if (budget > scale_.top) continue;
      colour(budget_colour);
      dashes(14.0, 9.0);
      line(left, y_of(budget), right, y_of(budget), 2.5);
      dashes(0.0, 0.0);
    }
  }
  /// Through 0 and all finite values.
  void trace(const std::vector<double>& values) {
    cairo_move_to(context(), x_of(0.0), y_of(0.0));
    for (std::size_t i = 0; i < values.size(); ++i) {
      if (!std::isfinite(values[i])) break;
      cairo_line_to(context(), x_of(static_cast<double>(i + 1)), y_of(values[i]));
    }
    cairo_stroke(context());
  }
  /// Curves that lie on each other stay visible: the first is the widest.
  double thickness_of(std::size_t curve) const {
    return 3.0 + 3.0 * static_cast<double>(plot_.curves.size() - 1 - curve);
  }
  void draw_curve(std::size_t index) {
    const EpsilonCurve& curve = plot_.curves[index];
    cairo_set_line_join(context(), CAIRO_LINE_JOIN_ROUND);
    colour(colour_of(index), 0.8);
    dashes(2.0, 4.0);
    cairo_set_line_width(context(), 1.8);
    trace(curve.rdp);
    dashes(0.0, 0.0);
    colour(colour_of(index));
    cairo_set_line_width(context(), thickness_of(index));
    trace(curve.epsilon);
    if (curve.epsilon.size() > 40) return;
    for (std::size_t i = 0; i < curve.epsilon.size(); ++i) {
      if (!std::isfinite(curve.epsilon[i])) break;
      dot(x_of(static_cast<double>(i + 1)), y_of(curve.epsilon[i]), 2.0 + thickness_of(index));
    }
  }
  void draw_legend() {
    const double x = right + 32.0;
    double y = top + 10.0;
    for (std::size_t i = 0; i < plot_.curves.size(); ++i) {
      const EpsilonCurve& curve = plot_.curves[i];
      colour(colour_of(i));
      line(x, y, x + 34.0, y, std::min(thickness_of(i), 9.0));
      text(x + 46.0, y + 6.0, 19.0, Anchor::start, curve.hospital);
      const std::string figure =
          curve.epsilon.empty()
              ? std::string{"nothing spent"}
              : fmt::format("{}, RDP {}", privacy::epsilon_text(curve.epsilon.back(), 2),
                            privacy::epsilon_text(curve.rdp.back(), 2));
      text(x + 46.0, y + 29.0, 16.0, Anchor::start, figure);
      y += 62.0;
    }
    for (const double budget : budgets_of(plot_)) {
      colour(budget_colour);
      dashes(9.0, 5.0);
      line(x, y, x + 34.0, y, 2.5);
      dashes(0.0, 0.0);
      const char* place = budget > scale_.top ? " (above)" : "";
      text(x + 46.0, y + 6.0, 19.0, Anchor::start, fmt::format("budget {:g}{}", budget, place));
      y += 38.0;
    }
    colour(ink, 0.8);
    dashes(2.0, 4.0);
    line(x, y, x + 34.0, y, 1.8);
    dashes(0.0, 0.0);
    text(x + 46.0, y + 6.0, 19.0, Anchor::start, "RDP bound alone");
  }

  const EpsilonPlot& plot_;
  double bottom_;
  AxisScale scale_;
  double rounds_;
};

}  // namespace

Status write_png(const EpsilonPlot& plot, const std::filesystem::path& file) {
  return draw_png(file, [&plot](cairo_t* context) { Picture{context, plot}.draw(); });
}

Status write_svg(const EpsilonPlot& plot, const std::filesystem::path& file) {
  return draw_svg(file, [&plot](cairo_t* context) { Picture{context, plot}.draw(); });
}

}  // namespace hippocrypt::app
