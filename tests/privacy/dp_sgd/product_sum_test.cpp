#include <algorithm>
#include <array>
#include <cmath>
#include <limits>

#include <gtest/gtest.h>

#include "base/random.hpp"
#include "tests/support/accumulator_peer.hpp"

namespace hippocrypt::privacy::product_sum_test {

using Gradient = std::vector<float>;
constexpr std::size_t size = 64;
constexpr float infinite = std::numeric_limits<float>::infinity();
constexpr float not_a_number = std::numeric_limits<float>::quiet_NaN();

ClipRule rule() { return {Clipping::flat, 1, NoiseGrid::of(1), 0}; }

/// Holds a random gradient of 64 values: (4, 6) for the features, 3 further ones, and 8 inputs.
struct RandomFactors {
  static constexpr std::size_t outputs = 4, width = 6, first_input = 32;

  RandomFactors(SeededSequence& sequence, std::size_t rows, double scale)
      : errors{rows, outputs}, features{rows, width} {
    const auto draw = [&](double factor) { return static_cast<float>(factor * sequence.normal()); };
    for (float& value : errors.values()) value = draw(scale);
    for (float& value : features.values()) value = draw(1);
    gradient = {errors, features, {draw(scale), draw(scale), draw(scale)}, {24, 25, 30}};
    gradient.first_input = first_input;
    for (std::uint32_t index = 0; index < 8; ++index) {
      for (std::uint32_t row = 0; row < rows; ++row) {
        if (sequence.below(2) == 0) gradient.inputs.push_back({index, row, draw(1)});
      }
    }
  }

  Gradient multiplied() const {
    Gradient whole(size);
    for (std::size_t k = 0; k < outputs; ++k) {
      for (std::size_t i = 0; i < features.size(); ++i)
        whole[k * width + i % width] += errors(i / width, k) * features.values()[i];
      for (const auto& [index, row, value] : gradient.inputs)
        whole[first_input + index * outputs + k] += value * errors(row, k);
    }
    for (std::size_t i = 0; i < gradient.places.size(); ++i)
      whole[gradient.places[i]] = gradient.values[i];
    return whole;
  }

  Matrix errors, features;
  FactoredGradient gradient;
};

std::vector<std::int64_t> integers_of(std::span<const FactoredGradient> units) {
  LotAccumulator lot{size, rule()};
  lot.add_products(units);
  return LotAccumulatorTestPeer::integers(lot);
}

TEST(ProductSum, AddsFactorsLikeTheirProduct) {
  SeededSequence sequence{3, "factors"};
  for (const std::size_t rows : {0U, 1U, 2U, 8U, 9U, 40U}) {
    for (const double scale : {0.01, 100.0}) {
      const RandomFactors unit{sequence, rows, scale};
      LotAccumulator factored{size, rule()}, dense{size, rule()};
      factored.add_products({&unit.gradient, 1});
      dense.add(unit.multiplied());
      EXPECT_EQ(factored.clipped(), dense.clipped());
      const auto found = LotAccumulatorTestPeer::sum(factored);
      const auto wanted = LotAccumulatorTestPeer::sum(dense);
      for (std::size_t i = 0; i < size; ++i) EXPECT_NEAR(found[i], wanted[i], 1e-3) << rows;
    }
  }
}

TEST(ProductSum, FactorsAddTheSameIntegersWithinTheSensitivityBesideAnyOthers) {
  SeededSequence sequence{4, "factors"};
  std::vector<RandomFactors> units;
  std::vector<FactoredGradient> gradients;
  std::vector<std::int64_t> one_by_one(size);
  for (std::size_t u = 0; u < LotAccumulator::most_product_units; ++u) {
    const double scale = std::pow(10.0, static_cast<double>(sequence.below(40)) - 10);
    RandomFactors& unit = units.emplace_back(sequence, sequence.below(11), scale);
    const std::array odd{not_a_number, infinite, 3e38F, 0.0F};
    if (u % 8 == 0 && unit.errors.rows() > 0)
      (u % 16 == 0 ? unit.errors : unit.features)(0, 0) = odd.at(u / 16 % odd.size());
    if (u % 8 == 1 && unit.errors.rows() > 1) {  // Two rows nearly cancel.
      std::ranges::copy(unit.features.row(0), unit.features.row(1).begin());
      std::ranges::transform(unit.errors.row(0), unit.errors.row(1).begin(), std::negate{});
      unit.gradient.inputs.clear();
    }
    gradients.push_back(unit.gradient);
    double square = 0;
    for (std::size_t i = 0; const std::int64_t whole : integers_of({&unit.gradient, 1})) {
      square += std::pow(static_cast<double>(whole), 2);
      one_by_one[i++] += whole;
    }
    EXPECT_LE(std::sqrt(square), rule().grid.sensitivity) << u;
  }
  EXPECT_EQ(integers_of(gradients), one_by_one);
}

TEST(ProductSum, RejectsFactorsThatAreNotFinite) {
  SeededSequence sequence{5, "factors"};
  for (const bool is_in_errors : {true, false}) {
    RandomFactors unit{sequence, 2, 1};
    (is_in_errors ? unit.errors : unit.features)(1, 1) = not_a_number;
    LotAccumulator lot{size, rule()};
    lot.add_products({&unit.gradient, 1});
    EXPECT_EQ(lot.rejected(), 1U);
    EXPECT_EQ(LotAccumulatorTestPeer::integers(lot), std::vector<std::int64_t>(size));
  }
}

}  // namespace hippocrypt::privacy::product_sum_test
