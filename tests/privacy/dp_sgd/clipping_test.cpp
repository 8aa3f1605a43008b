#include "privacy/dp_sgd/clipping.hpp"

#include <array>
#include <cmath>
#include <cstdint>
#include <limits>
#include <vector>

#include <gtest/gtest.h>

#include "base/random.hpp"
#include "tests/support/accumulator_peer.hpp"

namespace hippocrypt::privacy {

namespace clipping_test {

using Gradient = std::vector<float>;
constexpr std::size_t size = 64;
constexpr float infinite = std::numeric_limits<float>::infinity();
constexpr float not_a_number = std::numeric_limits<float>::quiet_NaN();

Gradient random_gradient(SeededSequence& sequence, double scale) {
  Gradient gradient(size);
  for (float& value : gradient) value = static_cast<float>(scale * sequence.normal());
  return gradient;
}

ClipRule flat_rule(double clip, double multiplier = 1.0) {
  return {Clipping::flat, clip, NoiseGrid::of(multiplier), 0};
}

std::vector<double> sum_of(const std::vector<Gradient>& gradients, double clip) {
  LotAccumulator lot{size, flat_rule(clip)};
  for (const Gradient& gradient : gradients) lot.add(gradient);
  return LotAccumulatorTestPeer::sum(lot);
}

template <class T>
double norm(const std::vector<T>& values) {
  double square = 0.0;
  for (const T value : values) square += static_cast<double>(value) * static_cast<double>(value);
  return std::sqrt(square);
}

template <class T>
double distance(std::vector<T> a, const std::vector<T>& b) {
  for (std::size_t i = 0; i < a.size(); ++i) a[i] -= b[i];
  return norm(a);
}

TEST(LotAccumulator, AWeightOnlyShortensAClippedGradient) {
  const Gradient gradient(size, 1.0F);
  const double square = size;
  const auto layer = [&](std::size_t, std::size_t, std::size_t) { return std::span{gradient}; };
  for (const auto& [weight, length] :
       {std::pair{0.25, 0.25}, {7, 1}, {-7, 0}, {HUGE_VAL, 1}, {std::nan(""), 0}}) {
    LotAccumulator lot{size, flat_rule(1)};
    lot.add_units({1, 1, {&square, 1}, layer, {&weight, 1}}, 1);
    EXPECT_NEAR(norm(LotAccumulatorTestPeer::sum(lot)), length, 1e-4) << weight;
  }
}

TEST(LotAccumulator, ScalesLongGradientsAndKeepsShortOnes) {
  Gradient gradient(size, 0.0F);
  gradient[3] = 4.0F;
  gradient[7] = 3.0F;
  const auto scaled = sum_of({gradient}, 1.0);
  EXPECT_NEAR(scaled[3], 0.8, 2e-5);  // less the reserve for the rounding
  EXPECT_NEAR(scaled[7], 0.6, 2e-5);
  EXPECT_LT(scaled[3], 0.8);
  const auto kept = sum_of({gradient}, 6.0);
  EXPECT_NEAR(kept[3], 4.0, 1e-7);
  EXPECT_NEAR(kept[7], 3.0, 1e-7);
}

TEST(LotAccumulator, CountsWhatItSaw) {
  SeededSequence sequence{1, "clipping"};
  LotAccumulator lot{size, flat_rule(1.0)};
  EXPECT_EQ(lot.size(), size);
  EXPECT_EQ(lot.rule(), flat_rule(1.0));
  lot.add(random_gradient(sequence, 10.0));
  lot.add(random_gradient(sequence, 1e-3));
  Gradient bad = random_gradient(sequence, 1.0);
  bad[5] = not_a_number;
  lot.add(bad);
  EXPECT_EQ(lot.units(), 3U);
  EXPECT_EQ(lot.clipped(), 1U);
  EXPECT_EQ(lot.rejected(), 1U);
}

TEST(LotAccumulator, MovesByNoMoreThanTheClipNormForAnyUnit) {
  SeededSequence sequence{2, "sensitivity"};
  std::vector<Gradient> hostile;
  for (const float value :
       {not_a_number, infinite, -infinite, 1e30F, std::numeric_limits<float>::max(),
        std::numeric_limits<float>::denorm_min(), 0.0F}) {
    hostile.emplace_back(size, value);
  }
  Gradient mixed = random_gradient(sequence, 1.0);
  mixed[0] = infinite;
  mixed[1] = -infinite;
  hostile.push_back(mixed);
  for (const double scale : {1e-8, 1e-3, 0.1, 1.0, 1e4}) {
    hostile.push_back(random_gradient(sequence, scale));
  }
  for (const double clip : {1e-3, 0.5, 1.0, 30.0}) {
    for (int trial = 0; trial < 20; ++trial) {
      std::vector<Gradient> data(sequence.below(6), Gradient{});
      for (Gradient& gradient : data) gradient = random_gradient(sequence, 1.0);
      if (!data.empty()) data.push_back(data.front());  // a duplicate
      const auto before = sum_of(data, clip);
      for (const Gradient& added : hostile) {
        std::vector<Gradient> neighbour = data;
        neighbour.insert(neighbour.begin(), added);
        EXPECT_LE(distance(sum_of(neighbour, clip), before), clip);
      }
    }
  }
}

TEST(LotAccumulator, AddsNothingForGradientsThatAreNotFinite) {
  Gradient bad(size, 1.0F);
  bad.back() = infinite;
  EXPECT_EQ(norm(sum_of({bad}, 1.0)), 0.0);
  bad.back() = not_a_number;
  EXPECT_EQ(norm(sum_of({bad}, 1.0)), 0.0);
}

TEST(LotAccumulator, BoundsTheLargestFloats) {
  const Gradient largest(size, std::numeric_limits<float>::max());
  const auto sum = sum_of({largest}, 2.0);
  EXPECT_NEAR(norm(sum), 2.0, 4e-5);
  EXPECT_LE(norm(sum), 2.0);
}

TEST(LotAccumulator, KeepsTheIntegersWithinTheSensitivity) {
  // What the accountant is told is 2^k over the sensitivity: no gradient may pass it, for no
  // multiplier, by not one bit.
  SeededSequence sequence{5, "integers"};
  for (const double multiplier : {1e-9, 1e-3, 0.3, 0.7, 1.0, 3.3, 30.0, 5e3, 1e9}) {
    for (const double clip : {1e-30, 1e-3, 1.0, 1e30}) {
      for (const Clipping kind : {Clipping::flat, Clipping::per_layer}) {
        ClipRule rule = flat_rule(clip, multiplier);
        rule.kind = kind;
        for (const double scale : {1e-30, 1e-3, 0.2, 1.0, 1e30}) {
          LotAccumulator lot{{10, 50, 4}, rule};
          lot.add(random_gradient(sequence, scale));
          EXPECT_LE(norm(LotAccumulatorTestPeer::integers(lot)), rule.grid.sensitivity)
              << multiplier << ' ' << clip;
          EXPECT_EQ(lot.rejected(), 0U) << multiplier << ' ' << clip << ' ' << scale;
        }
      }
    }
  }
}

TEST(LotAccumulator, TakesOutAUnitWhoseNormWasUnderstated) {
  // Squares that are far too small, as wrong arithmetic would give them.
  SeededSequence sequence{6, "understated"};
  LotAccumulator lot{size, flat_rule(1.0)};
  lot.add(random_gradient(sequence, 1.0));
  const auto before = LotAccumulatorTestPeer::integers(lot);
  const std::vector<Gradient> units{random_gradient(sequence, 1e-3),
                                    random_gradient(sequence, 5.0)};
  const std::vector<double> squares{1e-4, 1e-4};
  lot.add_units({2, 1, squares,
                 [&](std::size_t unit, std::size_t, std::size_t) {
                   return std::span<const float>{units[unit]};
                 }},
                1);
  EXPECT_EQ(lot.rejected(), 1U);
  LotAccumulator expected{size, flat_rule(1.0)};
  expected.add(units[0]);
  auto sum = LotAccumulatorTestPeer::integers(expected);
  for (std::size_t i = 0; i < size; ++i) sum[i] += before[i];
  EXPECT_EQ(LotAccumulatorTestPeer::integers(lot), sum);
}

TEST(LotAccumulator, MovesByNoMoreThanTheSensitivityWhateverTheFloatsHold) {
  // Norms and values come from different products, so one may be finite where the other is not.
  constexpr std::array hostile{not_a_number,
                               -infinite,
                               infinite,
                               std::numeric_limits<float>::max(),
                               std::numeric_limits<float>::lowest(),
                               std::numeric_limits<float>::denorm_min(),
                               -0.0F};
  SeededSequence sequence{8, "hostile floats"};
  for (int trial = 0; trial < 300; ++trial) {
    const ClipRule rule = flat_rule(1.0, 0.7);
    LotAccumulator lot{{24, 40}, rule};
    lot.add(random_gradient(sequence, 1.0));
    const auto before = LotAccumulatorTestPeer::integers(lot);
    Gradient unit = random_gradient(sequence, 0.2);
    for (std::uint64_t i = sequence.below(4) + 1; i > 0; --i) {
      unit[sequence.below(size)] = hostile.at(sequence.below(hostile.size()));
    }
    const std::vector<double> squares{sequence.uniform(), sequence.uniform()};
    lot.add_units({1, 2, squares,
                   [&](std::size_t, std::size_t layer, std::size_t) {
                     return std::span<const float>{unit}.subspan(layer * 24, layer == 0 ? 24 : 40);
                   }},
                  1);
    EXPECT_LE(distance(LotAccumulatorTestPeer::integers(lot), before), rule.grid.sensitivity)
        << trial;
  }
}

TEST(LotAccumulator, GivesTheSameIntegersInEveryOrder) {
  SeededSequence sequence{7, "order"};
  std::vector<Gradient> units;
  for (int i = 0; i < 40; ++i) units.push_back(random_gradient(sequence, 0.3));
  LotAccumulator forward{size, flat_rule(1.0)};
  LotAccumulator backward{size, flat_rule(1.0)};
  for (std::size_t i = 0; i < units.size(); ++i) {
    forward.add(units[i]);
    backward.add(units[units.size() - 1 - i]);
  }
  EXPECT_EQ(LotAccumulatorTestPeer::integers(forward), LotAccumulatorTestPeer::integers(backward));
}

TEST(LotAccumulator, ClipsEveryLayerOnItsOwn) {
  ClipRule rule = flat_rule(2.0);
  rule.kind = Clipping::per_layer;
  LotAccumulator lot{{1, 1, 1, 1}, rule};
  lot.add(std::vector<float>{100.0F, 0.5F, -7.0F, 0.0F});
  const auto sum = LotAccumulatorTestPeer::sum(lot);
  EXPECT_NEAR(sum[0], 1.0, 2e-5);  // 2 / sqrt(4)
  EXPECT_NEAR(sum[1], 0.5, 1e-6);
  EXPECT_NEAR(sum[2], -1.0, 2e-5);
  EXPECT_EQ(sum[3], 0.0);
  EXPECT_EQ(lot.clipped(), 1U);
}

TEST(LotAccumulator, CountsUnitsBelowTheClipWithinTheSensitivity) {
  ClipRule rule = flat_rule(1.0);
  rule.kind = Clipping::adaptive;
  rule.counter = 1 << 24;
  LotAccumulator lot{size, rule};
  Gradient gradient(size, 0.0F);
  gradient[0] = 5.0F;
  lot.add(gradient);
  const auto integers = LotAccumulatorTestPeer::integers(lot);
  const double whole = std::hypot(static_cast<double>(integers[0]), rule.counter);
  EXPECT_LE(whole, rule.grid.sensitivity);
  EXPECT_NEAR(whole / rule.grid.sensitivity, 1.0, 2e-5);
  EXPECT_EQ(LotAccumulatorTestPeer::counter(lot), -rule.counter);
  gradient[0] = 0.9F;
  lot.add(gradient);
  lot.add(gradient);
  EXPECT_EQ(LotAccumulatorTestPeer::counter(lot), rule.counter);
  gradient[0] = not_a_number;
  lot.add(gradient);
  EXPECT_EQ(LotAccumulatorTestPeer::counter(lot), rule.counter) << "it counts as zero";
}

/// Returns the clipped gradient of a unit with three layers of one value, the last one separate.
std::vector<double> with_separate_layer(Clipping kind, const Gradient& gradient, double weight) {
  LotAccumulator lot{std::vector<std::size_t>{1, 1, 1}, {kind, 1, NoiseGrid::of(1.0), 0}};
  std::vector<double> squares;
  for (const float value : gradient) squares.push_back(std::pow(static_cast<double>(value), 2));
  const auto layer = [&](std::size_t, std::size_t index, std::size_t) {
    return std::span{gradient}.subspan(index, 1);
  };
  lot.add_units({1, 3, squares, layer, {&weight, 1}, true}, 1);
  return LotAccumulatorTestPeer::sum(lot);
}

TEST(LotAccumulator, ASeparateLayerLeavesTheRestOfTheNormToTheOthers) {
  using enum Clipping;
  EXPECT_LT(distance(with_separate_layer(flat, {30, 40, 0.6F}, 1), {0.48, 0.64, 0.6}), 1e-3);
  EXPECT_LT(distance(with_separate_layer(flat, {30, 40, 0.6F}, 0), {0, 0, 0.6}), 1e-3);
  EXPECT_LT(distance(with_separate_layer(flat, {30, 40, 0}, 1), {0.6, 0.8, 0}), 1e-3);
  EXPECT_LT(distance(with_separate_layer(flat, {30, 0, 5}, 1), {0, 0, 1}), 1e-3);
  EXPECT_LT(distance(with_separate_layer(per_layer, {30, 40, 0.6F}, 1), {0.5657, 0.5657, 0.6}),
            1e-3);
  EXPECT_EQ(norm(with_separate_layer(flat, {30, 40, not_a_number}, 1)), 0);
}

TEST(LotAccumulator, DoesTheSameWorkForAUnitThatIsNotFinite) {
  LotAccumulator lot{size, flat_rule(1.0)};
  const Gradient gradient(size, not_a_number);
  const std::vector<double> squares{static_cast<double>(not_a_number)};
  int asked = 0;
  const auto layer = [&](std::size_t, std::size_t, std::size_t) {
    ++asked;
    return std::span<const float>{gradient};
  };
  lot.add_units({1, 1, squares, layer}, 1);
  EXPECT_EQ(asked, 1);
  EXPECT_EQ(lot.rejected(), 1U);
  EXPECT_EQ(LotAccumulatorTestPeer::integers(lot), std::vector<std::int64_t>(size));
}

TEST(LotAccumulatorDeathTest, RefusesOtherSizesAndImpossibleNorms) {
  LotAccumulator lot{size, flat_rule(1.0)};
  const Gradient shorter(size - 1, 0.0F);
  EXPECT_DEATH(lot.add(shorter), "another size");
  EXPECT_DEATH(LotAccumulator(size, flat_rule(0.0)), "clip norm");
  EXPECT_DEATH(LotAccumulator(size, flat_rule(std::nan(""))), "clip norm");
}

}  // namespace clipping_test
}  // namespace hippocrypt::privacy
