#pragma once
// What all pictures are drawn with, through Cairo.

#include <cairo.h>

#include <array>
#include <filesystem>
#include <functional>
#include <string>

#include "hippocrypt/result.hpp"

namespace hippocrypt::app {

struct Colour {
  double red, green, blue;
};

// Okabe and Ito's palette, which the colour-blind can tell apart.
inline constexpr std::array<Colour, 7> palette{{{0.00, 0.45, 0.70},
                                                {0.84, 0.37, 0.00},
                                                {0.00, 0.62, 0.45},
                                                {0.80, 0.47, 0.65},
                                                {0.90, 0.62, 0.00},
                                                {0.34, 0.71, 0.91},
                                                {0.25, 0.25, 0.25}}};
inline constexpr Colour ink{0.13, 0.13, 0.13};
inline constexpr Colour faint{0.86, 0.86, 0.86};

enum class Anchor { start, middle, end };

class Canvas {
 public:
  static constexpr double width = 1600, height = 900;

  explicit Canvas(cairo_t* context) : cairo_{context} {}

  cairo_t* context() const { return cairo_; }
  /// Sets the colour of the lines and dots that follow. Text is always in ink, and resets it.
  void colour(const Colour& c, double alpha = 1.0);
  /// An `on` of 0 makes lines solid again.
  void dashes(double on, double off);
  void text(double x, double y, double size, Anchor anchor, const std::string& line);
  /// Writes upwards, with its middle at the point.
  void vertical_text(double x, double y, double size, const std::string& line);
  void line(double x1, double y1, double x2, double y2, double thickness);
  void dot(double x, double y, double radius);

 private:
  cairo_t* cairo_;
};

using DrawPicture = std::function<void(cairo_t*)>;

/// Both give `draw` a white page. Errors: io (the file cannot be written, named with the cause).
Status draw_png(const std::filesystem::path& file, const DrawPicture& draw);
Status draw_svg(const std::filesystem::path& file, const DrawPicture& draw);

}  // namespace hippocrypt::app
