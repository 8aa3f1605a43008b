#pragma once
// What a federation's secure aggregation promises, checked before anything runs.

#include <cstdint>
#include <string>
#include <vector>

#include "base/sha256.hpp"
#include "hippocrypt/result.hpp"

namespace hippocrypt::federation::secagg {

/// Bits of the ring that sums are taken in.
inline constexpr std::uint32_t ring_bits = 32;
/// Points of GF(2^8) but 0.
inline constexpr std::size_t max_hospitals = 255;

/// Describes the share of the noise that every hospital adds. The default stands for none.
struct NoiseTerms {
  int log2_sigma = 0;
  double noise_multiplier = 0, clip = 0;
};

struct ParamsLiteral {
  std::vector<std::uint32_t> weights;  ///< public, one a hospital of the run
  std::uint32_t threshold = 0;         ///< 0: the smallest t with 2t > hospitals + colluders
  std::uint32_t colluders = 0;         ///< hospitals that may conspire with the aggregator
  std::uint32_t min_contributors = 3;  ///< fewer in a sum: the round is void
  std::uint32_t value_bits = 24;       ///< of one value, its sign included
  double range = 8.0;                  ///< larger values are clamped
  std::size_t counts = 0;  ///< values at the end of an update that are summed without weights
  NoiseTerms noise = {};
  std::uint32_t neighbours = 0;  ///< with which a hospital shares masks; 0: all others
};

/// Returns how many neighbours keep the honest survivors connected by masks. A ring in which each
/// has k of them stays connected without any k - 1 (Harary 1962). The aggregator may withhold some
/// hospitals' shares, declare as many others dropped, and know the masks of the colluders.
constexpr std::uint32_t fewest_neighbours(std::uint32_t hospitals, std::uint32_t smallest_sum,
                                          std::uint32_t colluders) {
  const std::uint32_t missing = hospitals > smallest_sum ? hospitals - smallest_sum : 0;
  return (2 * missing + colluders) / 2 * 2 + 2;
}

class Params {
 public:
  /// Errors: invalid_config, with a sentence that names the numbers to change.
  static Result<Params> create(const ParamsLiteral& literal);

  std::uint32_t hospitals() const { return hospitals_; }
  /// Shares that rebuild a secret, and signatures that a hospital wants to see before it unmasks.
  std::uint32_t threshold() const { return literal_.threshold; }
  /// Fewest hospitals that a sum may hold: threshold and min_contributors both hold.
  std::uint32_t smallest_sum() const;
  std::uint32_t colluders() const { return literal_.colluders; }
  bool masks_all_pairs() const {
    return literal_.neighbours == 0 || literal_.neighbours + 1 >= hospitals_;
  }
  /// Returns whether two places of the roster, which is taken as a ring, share a mask.
  bool are_neighbours(std::uint32_t a, std::uint32_t b) const;
  const std::vector<std::uint32_t>& weights() const { return literal_.weights; }
  std::uint64_t weight_sum() const { return weight_sum_; }
  std::size_t counts() const { return literal_.counts; }
  const NoiseTerms& noise() const { return literal_.noise; }
  double range() const { return literal_.range; }
  /// 2^(value_bits-1) - 1: what the range becomes.
  double largest_step() const;
  /// The distance of neighbouring values: a mean is off by at most half of it.
  double scale() const { return range() / largest_step(); }

  /// One sentence for the user: threshold, dropouts, colluders.
  std::string describe() const;
  /// Two parties agree on all of it or on nothing.
  Hash256 fingerprint() const;

 private:
  explicit Params(ParamsLiteral literal);
  ParamsLiteral literal_;
  std::uint32_t hospitals_ = 0;
  std::uint64_t weight_sum_ = 0;
};

}  // namespace hippocrypt::federation::secagg
