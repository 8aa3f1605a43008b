#pragma once
// The sum of a lot's clipped gradients, in whole grid units (noise_grid.hpp). A unit (patient or
// note) enters with one L2 norm over all adapters; clipping the mean of a lot or of a microbatch
// instead would bound nothing.

#include <cstddef>
#include <cstdint>
#include <functional>
#include <span>
#include <vector>

#include "base/factored_gradient.hpp"
#include "base/secret.hpp"
#include "privacy/dp_sgd/noise_grid.hpp"
#include "privacy/ledger/dp_sgd_choices.hpp"

namespace hippocrypt::privacy {

/// Grid, clip norm and kind of one step; the same for every unit. flat: one norm over all values.
/// per_layer: each of L layers on its own, to C / sqrt(L), so that the whole keeps the norm C that
/// the noise is made for. adaptive: flat, with a C that follows a quantile of the norms (Andrew et
/// al. 2021, arXiv:1905.03871).
struct ClipRule {
  Clipping kind = Clipping::flat;
  double clip = 1;  ///< C, finite and above 0
  NoiseGrid grid;
  /// What a unit within the clip norm adds to the counter and one above takes from it, in grid
  /// units; 0 without a counter. It is part of the unit's integers: gradient and counter together
  /// keep the grid's sensitivity.
  std::int64_t counter = 0;

  /// What is left of the sensitivity for the gradient, in grid units.
  double gradient_sensitivity() const;
  /// One grid unit of the gradient. With the noise of the grid on it the gradient has noise of
  /// standard deviation unit() * 2^k.
  double unit() const { return clip / gradient_sensitivity(); }
  /// The norm that a unit's gradient of `size` values is scaled to, in grid units: the rounding of
  /// every value and the arithmetic of the norm fit between it and gradient_sensitivity().
  double target(std::size_t size) const;

  friend bool operator==(const ClipRule&, const ClipRule&) = default;
};

/// The gradients of several units, cut into layers. Neither call may depend on threads.
struct UnitGradients {
  std::size_t units = 0;
  std::size_t layers = 0;
  /// Squared L2 norm of each unit's layer: unit after unit. (units * layers)
  std::span<const double> squares;
  /// The values of one unit's layer, of the layer's size. The span must stay valid until the same
  /// worker asks again; the same arguments must give the same bits. May run on several threads at
  /// once, with different workers.
  std::function<std::span<const float>(std::size_t unit, std::size_t layer, std::size_t worker)>
      layer;
  /// Multiplies each clipped gradient, after it is limited to [0, 1]; empty: 1. A weight must not
  /// depend on another unit.
  std::span<const double> weights = {};
  /// If set, the last layer is clipped on its own and gets no weight. The other layers are clipped
  /// to what it leaves of the norm, so they cannot shrink it.
  bool is_last_layer_separate = false;
};

/// Names `count` neighbouring values of a gradient.
struct ValueRange {
  std::size_t begin = 0, count = 0;
};

/// Clips every unit's gradient, rounds it to the grid and adds it. The sum can be had only with
/// noise on it, from PrivateRound::privatize. The counters depend on private data: they stay in
/// the hospital. Adding or removing one unit moves the integers by at most the rule's sensitivity,
/// whatever its gradient holds.
class LotAccumulator {
 public:
  /// `layers` holds the number of values of each layer.
  LotAccumulator(std::vector<std::size_t> layers, const ClipRule& rule);
  LotAccumulator(std::size_t size, const ClipRule& rule)
      : LotAccumulator{std::vector<std::size_t>{size}, rule} {}

  /// Adds round(gradient * factor): factor 1 up to the clip norm (less a reserve for the rounding),
  /// else what brings the norm there; by layers where the rule says so. A gradient that holds a
  /// NaN or an infinity adds nothing, not to the counter either, and is counted as rejected, and so
  /// is one whose integers exceed the sensitivity after all. gradient (size).
  void add(std::span<const float> gradient);
  /// The same for a sum of one layer, and a gradient that is zero except in these ascending,
  /// disjoint ranges. `values` has those of one range after another.
  void add_ranges(std::span<const ValueRange> ranges, std::span<const float> values);
  /// The same for a sum of one layer, and up to most_product_units gradients of one shape. What a
  /// unit adds does not depend on the others.
  void add_products(std::span<const FactoredGradient> units);
  static constexpr std::size_t most_product_units = 256;
  /// The same for several units at once, whose norms are known; never holds more than a layer of
  /// one unit's gradient a thread.
  void add_units(const UnitGradients& gradients, std::size_t threads);

  /// Takes over the units of a sum with the same layers and rule, such as another thread's.
  void merge(LotAccumulator other);

  /// Adds `factor` times a sum that no patient has influenced. It is the same in neighbouring
  /// datasets, so it changes neither the sensitivity nor any counter.
  void add_public(const LotAccumulator& other, double factor);

  std::size_t size() const { return sum_.size(); }
  const std::vector<std::size_t>& layers() const { return layers_; }
  const ClipRule& rule() const { return rule_; }
  /// Gradients taken, rejected ones included.
  std::uint64_t units() const { return units_; }
  /// Those that were scaled down, in any layer.
  std::uint64_t clipped() const { return clipped_; }
  /// Those that were not finite.
  std::uint64_t rejected() const { return rejected_; }

 private:
  friend class PrivateRound;             // takes the sum and adds noise to it
  friend struct LotAccumulatorTestPeer;  // defined by the tests only, to measure the sensitivity

  class WholeFactors;

  std::vector<double> factors_of(const UnitGradients& gradients);
  std::vector<double> add_integers(const UnitGradients& gradients, std::span<const double> factors,
                                   bool takes_out, std::size_t threads);

  std::vector<std::size_t> layers_;
  std::vector<std::size_t> begin_;
  ClipRule rule_;
  SecretArray<std::int64_t> sum_;
  std::int64_t below_clip_ = 0;  ///< units within the clip norm less those above, times the rule's
                                 ///< counter
  std::uint64_t units_ = 0;
  std::uint64_t clipped_ = 0;
  std::uint64_t rejected_ = 0;
};

}  // namespace hippocrypt::privacy
