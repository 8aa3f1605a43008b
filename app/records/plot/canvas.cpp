#include "app/records/plot/canvas.hpp"

#include <cairo-svg.h>
#include <fmt/core.h>

#include <memory>
#include <numbers>

namespace hippocrypt::app {
namespace {

using SurfacePointer = std::unique_ptr<cairo_surface_t, decltype(&cairo_surface_destroy)>;
using ContextPointer = std::unique_ptr<cairo_t, decltype(&cairo_destroy)>;

Error cannot_write(const std::filesystem::path& file, cairo_status_t status) {
  return {Errc::io,
          fmt::format("cannot write {}: {}; does its folder exist, and may you write there?",
                      file.string(), cairo_status_to_string(status))};
}

/// Draws and reports what went wrong on the way.
cairo_status_t draw_on(cairo_surface_t* surface, const DrawPicture& draw) {
  const ContextPointer context{cairo_create(surface), &cairo_destroy};
  cairo_set_source_rgb(context.get(), 1, 1, 1);
  cairo_paint(context.get());
  draw(context.get());
  return cairo_status(context.get());
}

}  // namespace

void Canvas::colour(const Colour& c, double alpha) {
  cairo_set_source_rgba(cairo_, c.red, c.green, c.blue, alpha);
}

void Canvas::dashes(double on, double off) {
  const std::array<double, 2> pattern{on, off};
  cairo_set_dash(cairo_, pattern.data(), on > 0.0 ? 2 : 0, 0.0);
}

void Canvas::text(double x, double y, double size, Anchor anchor, const std::string& line) {
  cairo_select_font_face(cairo_, "sans-serif", CAIRO_FONT_SLANT_NORMAL, CAIRO_FONT_WEIGHT_NORMAL);
  cairo_set_font_size(cairo_, size);
  cairo_text_extents_t extents;
  cairo_text_extents(cairo_, line.c_str(), &extents);
  const double shift = anchor == Anchor::start ? 0.0 : anchor == Anchor::middle ? 0.5 : 1.0;
  colour(ink);
  cairo_move_to(cairo_, x - shift * extents.x_advance, y);
  cairo_show_text(cairo_, line.c_str());
  cairo_new_path(cairo_);
}

void Canvas::vertical_text(double x, double y, double size, const std::string& line) {
  cairo_save(cairo_);
  cairo_translate(cairo_, x, y);
  cairo_rotate(cairo_, -0.5 * std::numbers::pi);
  text(0.0, 0.0, size, Anchor::middle, line);
  cairo_restore(cairo_);
}

void Canvas::line(double x1, double y1, double x2, double y2, double thickness) {
  cairo_set_line_width(cairo_, thickness);
  cairo_move_to(cairo_, x1, y1);
  cairo_line_to(cairo_, x2, y2);
  cairo_stroke(cairo_);
}

void Canvas::dot(double x, double y, double radius) {
  cairo_arc(cairo_, x, y, radius, 0.0, 2.0 * std::numbers::pi);
  cairo_fill(cairo_);
}

Status draw_png(const std::filesystem::path& file, const DrawPicture& draw) {
  const SurfacePointer surface{
      cairo_image_surface_create(CAIRO_FORMAT_RGB24, static_cast<int>(Canvas::width),
                                 static_cast<int>(Canvas::height)),
      &cairo_surface_destroy};
  cairo_status_t status = draw_on(surface.get(), draw);
  if (status == CAIRO_STATUS_SUCCESS) {
    status = cairo_surface_write_to_png(surface.get(), file.c_str());
  }
  if (status != CAIRO_STATUS_SUCCESS) return cannot_write(file, status);
  return {};
}

Status draw_svg(const std::filesystem::path& file, const DrawPicture& draw) {
  const SurfacePointer surface{
      cairo_svg_surface_create(file.c_str(), Canvas::width, Canvas::height),
      &cairo_surface_destroy};
  cairo_status_t status = draw_on(surface.get(), draw);
  cairo_surface_finish(surface.get());
  if (status == CAIRO_STATUS_SUCCESS) status = cairo_surface_status(surface.get());
  if (status != CAIRO_STATUS_SUCCESS) return cannot_write(file, status);
  return {};
}

}  // namespace hippocrypt::app
