#pragma once
// Describes the masked vector of a run with shared noise, which holds in this order:
// - a share, with one integer for each value that RoundValues names for the round;
// - secagg.range if the hospital's budget allowed the step, and otherwise 0;
// - in some rounds a head's whitening matrix, scaled to fill secagg.range;
// - an evaluation's counts.

#include <algorithm>
#include <bit>
#include <cmath>

#include "federation/common/parts/parts.hpp"

namespace hippocrypt::federation {

/// Returns k, where a share's noise has a scale of 2^k grid units, or 0 without shared noise. It
/// gives the finest grid on which all gradients and noise of a step fit into 32 bits. All machines
/// round these operations alike.
inline int share_log2_sigma(const FederationConfig& config) {
  if (!config.shares_noise()) return 0;
  const PrivacyConfig& settings = config.privacy;
  const auto hospitals = static_cast<double>(config.hospitals.size());
  const double share = config.noise_sharing().share_multiplier(settings.noise_multiplier);
  const double batch = std::max(settings.expected_lot,
                                settings.sampling_rate * static_cast<double>(settings.patients));
  const double largest_sum = hospitals * batch + 8 * share * std::sqrt(hospitals);
  return std::max(privacy::NoiseSharing::least_log2_sigma,
                  std::ilogb(share * std::min(0x1p22, 0x1p31 / largest_sum)));
}

/// The aggregator needs the public whitening matrix for a head's steps, and cannot compute it. It
/// is large, so it travels in round 1, and again in rounds 2, 4, 8 and so on, in case one was
/// skipped.
inline bool carries_whitening(const FederationConfig& config, std::uint32_t round) {
  const auto rows = Parts{config}.stored_rows();
  return config.shares_noise() && rows && rows->has_public_whitening &&
         round <= std::min(config.head.rounds, config.run.rounds) && std::has_single_bit(round);
}

/// Returns the number of values between the share and the counts, for a head of `width` columns.
inline std::size_t values_after_share(const FederationConfig& config, std::uint32_t round,
                                      std::size_t width) {
  if (!config.shares_noise()) return 0;
  return 1 + (carries_whitening(config, round) ? width * width : 0);
}

}  // namespace hippocrypt::federation
