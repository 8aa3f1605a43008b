#include "privacy/dp_sgd/clipping.hpp"

#include <algorithm>
#include <array>
#include <bit>
#include <cmath>
#include <limits>
#include <numeric>

#include "base/parallel.hpp"
#include "hippocrypt/check.hpp"
#include "privacy/dp_sgd/grid_rounding.hpp"

namespace hippocrypt::privacy {
namespace {

enum class Direction : std::int64_t { in = 0, out = -1 };

/// Adds the whole numbers round(factor * values) to `sum`, or takes them out again; returns the sum
/// of their squares, in an order that depends on the count only. What is added for a value follows
/// from it alone, also where it is not a number, so taking out undoes adding. A factor of 0
/// adds zeros whatever the values are, and takes as long as any other.
double add_rounded(std::span<const float> values, double factor, Direction direction,
                   std::int64_t* sum) {
  constexpr std::size_t lanes = 8;
  double squares[lanes] = {};
  const auto flip = static_cast<std::int64_t>(direction);  // (x ^ -1) - -1 = -x
  const auto one = [&](std::size_t i, double& square) {
    const double rounded = rounded_plus_rounder(values[i], factor);
    const std::int64_t whole =
        std::bit_cast<std::int64_t>(rounded) - std::bit_cast<std::int64_t>(rounder);
    sum[i] += (whole ^ flip) - flip;
    const double size = rounded - rounder;
    square += size * size;
  };
  std::size_t i = 0;
  for (; i + lanes <= values.size(); i += lanes) {
    for (std::size_t lane = 0; lane < lanes; ++lane) one(i + lane, squares[lane]);
  }
  for (; i < values.size(); ++i) one(i, squares[0]);
  return std::accumulate(std::begin(squares), std::end(squares), 0.0);
}

double square_of(std::span<const float> values) {
  double sum = 0.0;
  for (const float value : values) sum += static_cast<double>(value) * static_cast<double>(value);
  return sum;
}

/// Does the same several times as fast, in another order.
double square_in_lanes(std::span<const float> values) {
  constexpr std::size_t lanes = 16;
  std::array<double, lanes> sums{};
  for (; values.size() >= lanes; values = values.subspan(lanes)) {
    for (std::size_t lane = 0; lane < lanes; ++lane)
      sums[lane] += static_cast<double>(values[lane]) * static_cast<double>(values[lane]);
  }
  return std::accumulate(sums.begin(), sums.end(), square_of(values));
}

double root_of_sum(std::span<const double> squares) {
  return std::sqrt(std::accumulate(squares.begin(), squares.end(), 0.0));
}

}  // namespace

double ClipRule::gradient_sensitivity() const {
  const auto own = static_cast<double>(counter);
  return std::sqrt((grid.sensitivity - own) * (grid.sensitivity + own));
}

double ClipRule::target(std::size_t size) const {
  // A norm that was found in another way than the values differs by their rounding, 2^-24 each.
  const double whole = gradient_sensitivity();
  return std::max(0.0, whole - std::ldexp(whole, -16) - std::sqrt(static_cast<double>(size)) / 2);
}

LotAccumulator::LotAccumulator(std::vector<std::size_t> layers, const ClipRule& rule)
    : layers_{std::move(layers)},
      begin_(layers_.size() + 1),
      rule_{rule},
      sum_(std::accumulate(layers_.begin(), layers_.end(), std::size_t{0})) {
  HIPPOCRYPT_CHECK(rule.clip > 0.0 && std::isfinite(rule.clip),
                   "the clip norm must be finite and above 0");
  HIPPOCRYPT_CHECK(rule.grid.sensitivity > static_cast<double>(rule.counter));
  std::partial_sum(layers_.begin(), layers_.end(), begin_.begin() + 1);
}

void LotAccumulator::add(std::span<const float> gradient) {
  HIPPOCRYPT_CHECK(gradient.size() == sum_.size(), "a gradient of another size");
  std::vector<double> squares(layers_.size());
  const auto layer = [&](std::size_t, std::size_t index, std::size_t) {
    return gradient.subspan(begin_[index], layers_[index]);
  };
  for (std::size_t i = 0; i < squares.size(); ++i) squares[i] = square_of(layer(0, i, 0));
  add_units({1, layers_.size(), squares, layer}, 1);
}

void LotAccumulator::add_ranges(std::span<const ValueRange> ranges, std::span<const float> values) {
  std::size_t end = 0, count = 0;
  for (const ValueRange& range : ranges) {
    // A place that came twice would add more than the norm says.
    HIPPOCRYPT_CHECK(range.begin >= end && range.begin + range.count <= size());
    end = range.begin + range.count;
    count += range.count;
  }
  HIPPOCRYPT_CHECK(layers_.size() == 1 && count == values.size());
  const double square = square_in_lanes(values);
  const double factor = factors_of({1, 1, {&square, 1}, {}}).front();
  const auto add_all = [&](Direction direction) {
    double squares = 0;
    std::span<const float> rest = values;
    for (const ValueRange& range : ranges) {
      squares += add_rounded(rest.first(range.count), factor, direction,
                             sum_.reveal().data() + range.begin);
      rest = rest.subspan(range.count);
    }
    return squares;
  };
  if (add_all(Direction::in) <= largest_square(rule_, size())) return;
  add_all(Direction::out);
  ++rejected_;
}

void LotAccumulator::add_public(const LotAccumulator& other, double factor) {
  HIPPOCRYPT_CHECK(other.layers_ == layers_ && other.rule_ == rule_, "a sum of another kind");
  const std::span<std::int64_t> sum = sum_.reveal();
  const auto added = other.sum_.reveal();
  for (std::size_t i = 0; i < sum.size(); ++i)
    sum[i] += std::llround(factor * static_cast<double>(added[i]));
}

void LotAccumulator::merge(LotAccumulator other) {
  HIPPOCRYPT_CHECK(other.layers_ == layers_ && other.rule_ == rule_, "a sum of another kind");
  const std::span<std::int64_t> sum = sum_.reveal(), added = other.sum_.reveal();
  for (std::size_t i = 0; i < sum.size(); ++i) sum[i] += added[i];
  below_clip_ += other.below_clip_;
  units_ += other.units_;
  clipped_ += other.clipped_;
  rejected_ += other.rejected_;
}

/// A factor for each unit's layer, in grid units; all 0 where a unit adds nothing. Counts.
std::vector<double> LotAccumulator::factors_of(const UnitGradients& gradients) {
  const double unit = rule_.unit();
  const double whole_target = rule_.target(size()) * unit;
  const std::size_t joint_layers = gradients.layers - (gradients.is_last_layer_separate ? 1 : 0);
  std::vector<double> factors(gradients.squares.size(), 0.0);
  for (std::size_t u = 0; u < gradients.units; ++u) {
    const auto squares = gradients.squares.subspan(u * gradients.layers, gradients.layers);
    const double norm = root_of_sum(squares.first(joint_layers));
    const double separate_norm = root_of_sum(squares.subspan(joint_layers));
    ++units_;
    if (!std::isfinite(norm + separate_norm)) {
      ++rejected_;
      continue;
    }
    below_clip_ += norm <= rule_.clip ? rule_.counter : -rule_.counter;
    const double weight =
        gradients.weights.empty() ? 1 : std::fmin(std::fmax(gradients.weights[u], 0.0), 1.0);
    double target = whole_target;
    if (gradients.is_last_layer_separate) {
      const double kept = std::min(separate_norm, whole_target);
      factors[u * gradients.layers + joint_layers] =
          (separate_norm > kept ? kept / separate_norm : 1.0) / unit;
      target = std::sqrt((whole_target - kept) * (whole_target + kept));
    }
    const double layer_target = target / std::sqrt(static_cast<double>(joint_layers));
    bool is_clipped = false;
    for (std::size_t l = 0; l < joint_layers; ++l) {
      const bool by_layer = rule_.kind == Clipping::per_layer;
      const double length = by_layer ? std::sqrt(squares[l]) : norm;
      const double bound = by_layer ? layer_target : target;
      is_clipped |= length > bound;
      factors[u * gradients.layers + l] = weight * (length > bound ? bound / length : 1.0) / unit;
    }
    if (is_clipped) ++clipped_;
  }
  return factors;
}

/// Adds every unit's integers or takes them out; returns each unit's sum of squares.
std::vector<double> LotAccumulator::add_integers(const UnitGradients& gradients,
                                                 std::span<const double> factors, bool takes_out,
                                                 std::size_t threads) {
  const Direction direction = takes_out ? Direction::out : Direction::in;
  std::vector<double> parts(gradients.units * gradients.layers, 0.0);
  std::int64_t* const sum = sum_.reveal().data();
  run_pieces(gradients.layers, threads, [&](std::size_t l, std::size_t worker) {
    for (std::size_t u = 0; u < gradients.units; ++u) {
      const double factor = factors[u * gradients.layers + l];
      if (takes_out && factor == 0.0) continue;
      const std::span<const float> values = gradients.layer(u, l, worker);
      HIPPOCRYPT_CHECK(values.size() == layers_[l], "a layer of another size");
      parts[u * gradients.layers + l] = add_rounded(values, factor, direction, sum + begin_[l]);
    }
  });
  std::vector<double> squares(gradients.units, 0.0);
  for (std::size_t u = 0; u < gradients.units; ++u) {
    const auto first = parts.begin() + static_cast<std::ptrdiff_t>(u * gradients.layers);
    squares[u] = std::accumulate(first, first + static_cast<std::ptrdiff_t>(gradients.layers), 0.0);
  }
  return squares;
}

void LotAccumulator::add_units(const UnitGradients& gradients, std::size_t threads) {
  HIPPOCRYPT_CHECK(gradients.layers == layers_.size(), "gradients of other layers");
  HIPPOCRYPT_CHECK(gradients.squares.size() == gradients.units * gradients.layers);
  HIPPOCRYPT_CHECK(gradients.weights.empty() || gradients.weights.size() == gradients.units);
  std::vector<double> factors = factors_of(gradients);
  const auto squares = add_integers(gradients, factors, false, threads);
  const double bound = largest_square(rule_, size());
  bool is_any_above = false;
  for (std::size_t u = 0; u < gradients.units; ++u) {
    const bool is_above = !(squares[u] <= bound);
    is_any_above |= is_above;
    if (is_above) continue;
    const auto first = factors.begin() + static_cast<std::ptrdiff_t>(u * gradients.layers);
    std::fill_n(first, gradients.layers, 0.0);
  }
  if (!is_any_above) return;
  const auto taken_out = add_integers(gradients, factors, true, threads);
  for (std::size_t u = 0; u < gradients.units; ++u) {
    if (squares[u] <= bound) continue;
    HIPPOCRYPT_CHECK(taken_out[u] == squares[u], "a gradient that changed while it was added");
    ++rejected_;
  }
}

}  // namespace hippocrypt::privacy
