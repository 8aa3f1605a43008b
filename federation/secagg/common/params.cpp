#include "federation/secagg/common/params.hpp"

#include <algorithm>
#include <bit>
#include <cmath>
#include <numeric>

#include "hippocrypt/check.hpp"

namespace hippocrypt::federation::secagg {
namespace {

Error refused(std::string sentence) { return {Errc::invalid_config, std::move(sentence)}; }

std::string text(std::uint64_t number) { return std::to_string(number); }

std::uint64_t sum_of(const std::vector<std::uint32_t>& weights) {
  return std::accumulate(weights.begin(), weights.end(), std::uint64_t{0});
}

/// ceil(log2(value)), value >= 1.
std::uint32_t bits_above(std::uint64_t value) {
  return static_cast<std::uint32_t>(std::bit_width(value - 1));
}

Status check_members(const ParamsLiteral& literal) {
  const std::size_t hospitals = literal.weights.size();
  if (literal.min_contributors < 3) {
    return refused("min_contributors = " + text(literal.min_contributors) +
                   ", but with two contributors each learns the other's update by subtracting its "
                   "own from the sum; set it to 3 or more");
  }
  if (hospitals < literal.min_contributors) {
    return refused("secure aggregation needs at least min_contributors = " +
                   text(literal.min_contributors) + " hospitals, but " + text(hospitals) +
                   " are configured; add hospitals, or turn [secagg] off and accept that the "
                   "aggregator sees every update");
  }
  if (hospitals > max_hospitals) {
    return refused(text(hospitals) +
                   " hospitals are too many; secure aggregation shares secrets among at most " +
                   text(max_hospitals));
  }
  if (std::find(literal.weights.begin(), literal.weights.end(), 0U) != literal.weights.end()) {
    return refused("a hospital's weight is 0; weights must be whole numbers of 1 or more");
  }
  return {};
}

Status check_threshold(const ParamsLiteral& literal) {
  const std::size_t hospitals = literal.weights.size();
  if (std::uint64_t{literal.colluders} + 2 > hospitals) {
    return refused("colluders = " + text(literal.colluders) + " of " + text(hospitals) +
                   " hospitals would know the update of the remaining one; set it to at most " +
                   text(hospitals - 2));
  }
  if (literal.threshold > hospitals) {
    return refused("threshold = " + text(literal.threshold) + " is more than the " +
                   text(hospitals) + " hospitals; no round could ever be unmasked");
  }
  if (2 * std::uint64_t{literal.threshold} <= hospitals + literal.colluders) {
    return refused("threshold = " + text(literal.threshold) + " is too small: with " +
                   text(hospitals) + " hospitals and colluders = " + text(literal.colluders) +
                   " two sums could be opened in one round; leave it at 0, or set it to at least " +
                   text((hospitals + literal.colluders) / 2 + 1));
  }
  return {};
}

Status check_neighbours(const ParamsLiteral& literal) {
  const auto hospitals = static_cast<std::uint32_t>(literal.weights.size());
  const std::uint32_t fewest = fewest_neighbours(
      hospitals, std::max(literal.threshold, literal.min_contributors), literal.colluders);
  if (literal.neighbours == 0 || literal.neighbours >= std::min(fewest, hospitals - 1)) return {};
  return refused("neighbours = " + text(literal.neighbours) +
                 " would let the aggregator open a part of the sum; leave it out, or set it to at "
                 "least " +
                 text(std::min(fewest, hospitals - 1)));
}

Status check_numbers(const ParamsLiteral& literal) {
  if (!std::isfinite(literal.range) || literal.range <= 0) {
    return refused("range must be a positive number: the largest absolute value of an update");
  }
  if (literal.value_bits < 8 || literal.value_bits > 30) {
    return refused("value_bits = " + text(literal.value_bits) + " is outside 8 to 30");
  }
  const std::uint64_t weights = sum_of(literal.weights);
  const std::uint32_t needed = literal.value_bits + bits_above(weights);
  if (needed > ring_bits) {
    const std::uint32_t room =
        bits_above(weights) + 8 <= ring_bits ? ring_bits - bits_above(weights) : 0;
    return refused(
        "the sum could overflow: value_bits = " + text(literal.value_bits) +
        " and weights that sum to " + text(weights) + " need " + text(needed) +
        " bits, but the ring has " + text(ring_bits) +
        (room > 0 ? "; set value_bits to at most " + text(room) + " or make the weights smaller"
                  : "; make the weights smaller: they may sum to 2^24 at most"));
  }
  return {};
}

}  // namespace

Params::Params(ParamsLiteral literal)
    : literal_{std::move(literal)},
      hospitals_{static_cast<std::uint32_t>(literal_.weights.size())},
      weight_sum_{sum_of(literal_.weights)} {}

Result<Params> Params::create(const ParamsLiteral& literal) {
  HIPPOCRYPT_TRY_VOID(check_members(literal));
  ParamsLiteral filled = literal;
  if (filled.threshold == 0) {
    filled.threshold =
        static_cast<std::uint32_t>((literal.weights.size() + literal.colluders) / 2 + 1);
  }
  HIPPOCRYPT_TRY_VOID(check_threshold(filled));
  HIPPOCRYPT_TRY_VOID(check_neighbours(filled));
  HIPPOCRYPT_TRY_VOID(check_numbers(filled));
  return Params{std::move(filled)};
}

std::uint32_t Params::smallest_sum() const {
  return std::max(literal_.threshold, literal_.min_contributors);
}

bool Params::are_neighbours(std::uint32_t a, std::uint32_t b) const {
  const std::uint32_t apart = std::max(a, b) - std::min(a, b);
  return a != b &&
         (masks_all_pairs() || std::min(apart, hospitals_ - apart) <= literal_.neighbours / 2);
}

double Params::largest_step() const {
  return static_cast<double>((std::uint64_t{1} << (literal_.value_bits - 1)) - 1);
}

std::string Params::describe() const {
  return "secure aggregation: a round needs the updates of " + text(smallest_sum()) + " of the " +
         text(hospitals_) + " hospitals, and " + text(threshold()) +
         " must stay connected until their sum is unmasked; this assumes that " +
         (colluders() == 0 ? "no hospital colludes" : "at most " + text(colluders()) + " collude") +
         " with the aggregator";
}

Hash256 Params::fingerprint() const {
  Sha256 hash;
  hash.add_field("hippocrypt secagg params 1");
  hash.add_u64(hospitals_);
  for (const std::uint32_t weight : literal_.weights) hash.add_u64(weight);
  hash.add_u64(literal_.threshold).add_u64(literal_.colluders).add_u64(literal_.min_contributors);
  hash.add_u64(literal_.value_bits).add_u64(std::bit_cast<std::uint64_t>(literal_.range));
  if (!masks_all_pairs()) hash.add_field("neighbours").add_u64(literal_.neighbours);
  if (noise().log2_sigma > 0) {
    hash.add_field("shared noise").add_u64(static_cast<std::uint64_t>(noise().log2_sigma));
    hash.add_u64(std::bit_cast<std::uint64_t>(noise().noise_multiplier));
    hash.add_u64(std::bit_cast<std::uint64_t>(noise().clip)).add_u64(literal_.counts);
  }
  return hash.finish();
}

}  // namespace hippocrypt::federation::secagg
