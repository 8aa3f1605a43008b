#include "privacy/accounting/loss_transform.hpp"

#include <Eigen/Core>
#include <algorithm>
#include <cmath>
#include <numbers>

#include "hippocrypt/check.hpp"

namespace hippocrypt::privacy {
namespace {

/// Terms below this logarithm, relative to M(theta), are left out.
constexpr double negligible_log_weight = -46;

/// Returns log r(z), with all its digits also where r is near 1.
std::complex<double> complex_log_ratio(const SampledStep& step, std::complex<double> z) {
  const double q = step.sampling_rate;
  const std::complex u = (2.0 * z - 1.0) / (2.0 * step.noise_multiplier * step.noise_multiplier);
  if (u.real() > 30) return std::log(q) + u + std::log(1.0 + (1.0 - q) / q * std::exp(-u));
  const double half_sine = std::sin(0.5 * u.imag());
  const std::complex excess =
      q * std::complex{std::expm1(u.real()) * std::cos(u.imag()) - 2.0 * half_sine * half_sine,
                       std::exp(u.real()) * std::sin(u.imag())};
  if (std::norm(excess) > 0.25) return std::log(1.0 - q + q * std::exp(u));
  return {0.5 * std::log1p(2.0 * excess.real() + std::norm(excess)),
          std::atan2(excess.imag(), 1.0 + excess.real())};
}

}  // namespace

double gaussian_loss_variance(const SampledStep& step) {
  const double sensitivity = (step.replaces ? 2.0 : 1.0) / step.noise_multiplier;
  return sensitivity * sensitivity;
}

LossTransform::LossTransform(const SampledStep& step, LossDirection direction, double theta)
    : theta_{theta} {
  HIPPOCRYPT_CHECK(step.sampling_rate > 0 && step.sampling_rate <= 1 && theta > 0);
  if (step.sampling_rate == 1) {
    variance_ = gaussian_loss_variance(step);
    log_moment_ = 0.5 * variance_ * theta * (theta + 1);
    return;
  }
  const double sigma = step.noise_multiplier;
  HIPPOCRYPT_CHECK(sigma >= smallest_loss_sigma && std::isfinite(sigma));
  const bool removes = step.replaces || direction == LossDirection::remove;
  const bool adds = step.replaces || direction == LossDirection::add;
  // Within twice this height, the integrand's magnitude grows at most by a factor of e^2.7.
  const double height = std::min(sigma, sigma * sigma / std::sqrt(std::max(theta, 1.0)));
  const double spacing = 2 * std::numbers::pi * height / 40;
  const double lowest = -10 * sigma;
  const double highest = (removes ? 1 + theta : 0) + (adds ? theta : 0) + 10 * sigma;
  const double log_unit = std::log(spacing / (sigma * std::sqrt(2 * std::numbers::pi)));
  const auto count = static_cast<std::size_t>((highest - lowest) / spacing) + 2;
  nodes_.reserve(count);
  for (std::size_t i = 0; i < count; ++i) {
    const std::complex z{lowest + static_cast<double>(i) * spacing, height};
    const std::complex<double> with_unit = removes ? complex_log_ratio(step, z) : 0.0;
    const std::complex<double> loss = with_unit - (adds ? complex_log_ratio(step, -z) : 0.0);
    nodes_.push_back({log_unit - z * z / (2 * sigma * sigma) + with_unit + theta * loss, loss});
  }
  normalise_nodes();
}

void LossTransform::normalise_nodes() {
  const auto log_magnitude = [](const Node& node) { return node.log_weight.real(); };
  const double largest = log_magnitude(std::ranges::max(nodes_, {}, log_magnitude));
  std::erase_if(nodes_, [&](const Node& node) {
    return log_magnitude(node) - largest < negligible_log_weight;
  });
  double sum = 0;
  for (const Node& node : nodes_) sum += std::exp(node.log_weight - largest).real();
  log_moment_ = largest + std::log(sum);
  for (Node& node : nodes_) node.log_weight -= log_moment_;
}

double LossTransform::frequency(std::size_t k) const {
  return static_cast<double>(k) * frequency_spacing * theta_;
}

std::span<const std::complex<double>> LossTransform::values(std::size_t count) {
  // The stages are fixed, so that the values do not depend on what was asked for before.
  while (values_.size() < count) {
    const std::size_t end = std::max<std::size_t>(2 * values_.size(), 64);
    if (nodes_.empty()) {
      extend_by_formula(end);
    } else {
      extend_by_nodes(end);
    }
  }
  return std::span{values_}.first(count);
}

void LossTransform::extend_by_formula(std::size_t end) {
  while (values_.size() < end) {
    const double t = frequency(values_.size());
    values_.push_back(std::exp(0.5 * variance_ * t * std::complex{-t, 2 * theta_ + 1}));
  }
}

void LossTransform::extend_by_nodes(std::size_t end) {
  const std::complex first{0.0, frequency(values_.size())}, step{0.0, frequency(1)};
  std::vector<std::complex<double>> terms, factors;
  for (const Node& node : nodes_) {
    const std::complex exponent = node.log_weight + first * node.loss;
    if (exponent.real() < negligible_log_weight) continue;
    terms.push_back(std::exp(exponent));
    factors.push_back(std::exp(step * node.loss));
  }
  Eigen::Map<Eigen::ArrayXcd> all_terms{terms.data(), std::ssize(terms)};
  const Eigen::Map<Eigen::ArrayXcd> all_factors{factors.data(), std::ssize(factors)};
  while (values_.size() < end) {
    values_.push_back(all_terms.sum());
    all_terms *= all_factors;
  }
}

double LossTransform::bound_from(std::size_t first) {
  const double t = frequency(first);
  if (nodes_.empty()) return std::exp(-0.5 * variance_ * t * t);
  const auto [known, is_new] = bounds_.try_emplace(first, transform_error);
  if (is_new) {
    for (const Node& node : nodes_)
      known->second += std::exp(node.log_weight.real() - t * node.loss.imag());
  }
  return std::min(known->second, 1.0);
}

}  // namespace hippocrypt::privacy
