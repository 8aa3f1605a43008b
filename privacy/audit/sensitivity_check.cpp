#include "privacy/audit/sensitivity_check.hpp"

#include <fmt/core.h>

#include <cmath>
#include <limits>
#include <string>

namespace hippocrypt::privacy::audit {
namespace {

constexpr std::size_t gradient_size = 64;
constexpr std::size_t random_lots = 30;
/// The sums are floats: a part of each value, and what a grid may add.
constexpr double sum_tolerance = 1e-5;

using Gradient = std::vector<float>;

struct Case {
  std::string name;
  std::vector<Gradient> lot;
  Gradient added;
};

Gradient direction(std::size_t size, double norm, SeededSequence& sequence) {
  std::vector<double> values(size);
  double square = 0;
  for (double& x : values) {
    x = sequence.normal();
    square += x * x;
  }
  Gradient gradient(size);
  for (std::size_t i = 0; i < size; ++i) {
    gradient[i] = static_cast<float>(values[i] * (norm / std::sqrt(square)));
  }
  return gradient;
}

Gradient negated(Gradient gradient) {
  for (float& x : gradient) x = -x;
  return gradient;
}

std::vector<Case> cases_of(const Claim& claim, SeededSequence& sequence) {
  constexpr float largest = std::numeric_limits<float>::max();
  const auto of_norm = [&](double times) {
    return direction(gradient_size, times * claim.clip, sequence);
  };
  const auto with_one = [&](float value) {
    Gradient gradient = of_norm(0.5);
    gradient[gradient_size / 2] = value;
    return gradient;
  };
  const Gradient one = of_norm(1), zeros(gradient_size);
  const std::vector<Gradient> few{of_norm(0.3), of_norm(5), of_norm(1)};
  std::vector<Case> cases{
      {"in an empty batch", {}, one},
      {"of norm 100 C in an empty batch", {}, of_norm(100)},
      {"of zeros in an empty batch", {}, zeros},
      {"of zeros beside one", {one}, zeros},
      {"of zeros beside 20 equal ones", std::vector<Gradient>(20, one), zeros},
      {"opposite to the only one", {one}, negated(one)},
      {"equal to the only one", {one}, one},
      {"equal to 20", std::vector<Gradient>(20, one), one},
      {"of norm 1e6 C", few, of_norm(1e6)},
      {"with NaN", few, with_one(std::nanf(""))},
      {"with NaN in an empty batch", {}, with_one(std::nanf(""))},
      {"with infinity", few, with_one(std::numeric_limits<float>::infinity())},
      {"with the largest float", few, with_one(largest)},
      {"of largest floats", few, Gradient(gradient_size, largest)},
      {"of smallest floats", few,
       Gradient(gradient_size, std::numeric_limits<float>::denorm_min())},
      {"beside NaN", {with_one(std::nanf("")), one}, of_norm(2)},
  };
  for (std::size_t i = 0; i < random_lots; ++i) {
    Case random{"of a random batch", {}, {}};
    const std::uint64_t others = sequence.below(12);
    for (std::uint64_t k = 0; k < others; ++k) {
      random.lot.push_back(of_norm(std::pow(10.0, 4 * sequence.uniform() - 2)));
    }
    random.added = of_norm(std::pow(10.0, 6 * sequence.uniform() - 2));
    cases.push_back(std::move(random));
  }
  return cases;
}

}  // namespace

Result<CheckResult> check_sensitivity(const NoiselessStep& step, const Claim& claim,
                                      SeededSequence& sequence) {
  double largest = 0;
  std::string worst = "none";
  const auto cases = cases_of(claim, sequence);
  for (const Case& test : cases) {
    HIPPOCRYPT_TRY(const auto before, step(test.lot, gradient_size));
    std::vector<Gradient> larger = test.lot;
    larger.push_back(test.added);
    HIPPOCRYPT_TRY(const auto after, step(larger, gradient_size));
    HIPPOCRYPT_CHECK(before.size() == gradient_size && after.size() == gradient_size);
    double square = 0;
    for (std::size_t i = 0; i < gradient_size; ++i) {
      const double moved = claim.expected_lot * (after[i] - before[i]);
      square += moved * moved;
    }
    const double norm =
        std::isfinite(square) ? std::sqrt(square) : std::numeric_limits<double>::infinity();
    if (norm <= largest) continue;
    largest = norm;
    worst = test.name;
  }
  return CheckResult{"sensitivity", largest <= claim.clip * (1 + sum_tolerance) ? 1.0 : 0.0,
                     fmt::format("one unit moves the sum by at most {:.6g} where {:.6g} is "
                                 "claimed; {} pairs of batches, worst: a gradient {}",
                                 largest, claim.clip, cases.size(), worst)};
}

}  // namespace hippocrypt::privacy::audit
