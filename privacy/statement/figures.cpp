#include "privacy/statement/figures.hpp"

#include <fmt/core.h>

#include <cmath>

namespace hippocrypt::privacy {
namespace {

/// Ignores the error of binary fractions, which would turn 1.1 into 1.1001.
double rounded_up(double value, double decimals) {
  const double scale = std::pow(10.0, decimals);
  const double rounded = std::ceil(value * scale * (1 - 1e-15)) / scale;
  return std::isfinite(rounded) ? rounded : value;
}

}  // namespace

std::string epsilon_text(double epsilon, int decimals) {
  if (std::isnan(epsilon)) return "-";
  if (std::isinf(epsilon)) return "infinite";
  return fmt::format("{:.{}f}", rounded_up(epsilon, decimals), decimals);
}

std::string delta_text(double delta) {
  return fmt::format("{:.4g}", rounded_up(delta, 3 - std::floor(std::log10(delta))));
}

}  // namespace hippocrypt::privacy
