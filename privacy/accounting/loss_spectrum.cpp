#include "privacy/accounting/loss_spectrum.hpp"

#include <algorithm>
#include <boost/math/tools/toms748_solve.hpp>
#include <cmath>
#include <numbers>

#include "hippocrypt/check.hpp"

namespace hippocrypt::privacy {
namespace {

constexpr std::size_t fewest_frequencies = 32, most_frequencies = 32768;
constexpr double negligible_value = 1e-14;

/// Multiplies without the standard's care for infinities.
std::complex<double> times(std::complex<double> a, std::complex<double> b) {
  return {a.real() * b.real() - a.imag() * b.imag(), a.real() * b.imag() + a.imag() * b.real()};
}

/// Returns base^exponent by squaring. Parts that vanish become 0 before they are denormal.
std::complex<double> power(std::complex<double> base, std::uint64_t exponent) {
  std::complex<double> result{1.0, 0.0};
  for (;; base = times(base, base)) {
    if ((exponent & 1U) != 0) result = times(result, base);
    exponent >>= 1U;
    if (exponent == 0) return result;
    if (std::norm(base) < 1e-80 || std::norm(result) < 1e-80) return {0.0, 0.0};
  }
}

/// Returns the real part of the sum of terms[k] e^(i k angle).
double sum_of_waves(std::span<const std::complex<double>> terms, double angle) {
  const std::complex turn = std::polar(1.0, angle);
  std::complex<double> sum = 0;
  for (std::size_t k = terms.size(); k-- > 0;) sum = times(sum, turn) + terms[k];
  return sum.real();
}

}  // namespace

LossSpectrum LossSpectrum::with(LossTransform& step, std::uint64_t steps) const {
  HIPPOCRYPT_CHECK(steps > 0);
  const auto exponent = static_cast<double>(steps);
  LossSpectrum next{theta_};
  next.log_moment_ = log_moment_ + exponent * step.log_moment();
  next.steps_ = steps_ + exponent;
  next.beyond_ = beyond_;
  std::size_t count = values_.empty() ? most_frequencies : values_.size();
  for (std::size_t end = fewest_frequencies; end <= count; end *= 2) {
    const double own_bound = std::pow(step.bound_from(end), exponent);
    next.beyond_ = beyond_ * own_bound;
    if (own_bound <= negligible_value) count = end;
  }
  const std::span factors = step.values(count);
  const bool drops_its_end = !next.is_too_wide();
  const double negligible_norm = std::pow(negligible_value, 2 / exponent);
  while (drops_its_end && count > fewest_frequencies &&
         std::norm(factors[count - 1]) <= negligible_norm)
    --count;
  next.values_.reserve(count);
  for (std::size_t k = 0; k < count; ++k)
    next.values_.push_back(times(values_.empty() ? 1.0 : values_[k], power(factors[k], steps)));
  if (!drops_its_end) return next;
  next.beyond_ = negligible_value;
  while (next.values_.size() > fewest_frequencies &&
         std::norm(next.values_.back()) <= negligible_value * negligible_value)
    next.values_.pop_back();
  return next;
}

bool LossSpectrum::is_too_wide() const { return beyond_ > negligible_value; }

SampledStep LossSpectrum::narrowing_step() const {
  // Its value at the highest frequency is e^(-6.8^2 / 2), or 1e-10.
  return {1, static_cast<double>(most_frequencies) * frequency_spacing * theta_ / 6.8};
}

double LossSpectrum::error() const {
  // By Cauchy and Schwarz, the weights of all frequencies add up to no more than this.
  const double all_weights = 0.52 / std::sqrt(theta_ * (theta_ + 1));
  const double highest = static_cast<double>(values_.size() - 1) * frequency_spacing * theta_;
  const double weights_beyond = std::min(all_weights, 1 / (std::numbers::pi * highest));
  return std::expm1(steps_ * transform_error) * all_weights + beyond_ * weights_beyond;
}

std::optional<double> LossSpectrum::epsilon(double delta, double low, double high) const {
  HIPPOCRYPT_CHECK(!values_.empty());
  const double spacing = frequency_spacing * theta_;
  std::vector<std::complex<double>> terms(values_.size());
  for (std::size_t k = 0; k < terms.size(); ++k) {
    const std::complex s{theta_, static_cast<double>(k) * spacing};
    const std::complex divisor = times(s, s + 1.0);
    const double weight = (k == 0 ? 0.5 : 1.0) * spacing / (std::numbers::pi * std::norm(divisor));
    terms[k] = weight * times(values_[k], std::conj(divisor));
  }
  const double missed = error();
  const auto log_excess = [&](double epsilon) {
    const double sum = std::max(sum_of_waves(terms, -spacing * epsilon), 0.0) + missed;
    return log_moment_ - theta_ * epsilon + std::log(sum / delta);
  };
  const double at_low = log_excess(low);
  if (at_low <= 0) return low;
  const double at_high = log_excess(high);
  if (!(low < high && std::isfinite(at_low) && at_high <= 0)) return std::nullopt;
  constexpr unsigned bits = 36;
  std::uintmax_t most_tries = 100;
  return boost::math::tools::toms748_solve(log_excess, low, high, at_low, at_high,
                                           boost::math::tools::eps_tolerance<double>{bits},
                                           most_tries)
      .second;
}

}  // namespace hippocrypt::privacy
