#include "privacy/dp_sgd/poisson_sampler.hpp"

#include <cmath>

#include "hippocrypt/check.hpp"

namespace hippocrypt::privacy {

const char* random_source_name(const RandomSource& random) {
  return dynamic_cast<const SystemRandom*>(&random) != nullptr ? "system_random"
                                                               : "injected_random";
}

PoissonSampler::PoissonSampler(std::size_t units, double sampling_rate)
    : units_{units}, always_{sampling_rate == 1.0}, threshold_{0} {
  HIPPOCRYPT_CHECK(sampling_rate > 0.0 && sampling_rate <= 1.0, "q must lie in (0, 1]");
  if (!always_) threshold_ = static_cast<std::uint64_t>(std::ldexp(sampling_rate, 64));
}

std::vector<std::size_t> PoissonSampler::draw(UniformSource& source) const {
  std::vector<std::size_t> lot;
  for (std::size_t unit = 0; unit < units_; ++unit) {
    const std::uint64_t word = source.next_u64();
    if (always_ || word < threshold_) lot.push_back(unit);
  }
  return lot;
}

std::size_t drop_to_capacity(std::vector<std::size_t>& lot,
                             std::span<const std::uint32_t> unit_tokens,
                             std::uint64_t capacity_tokens, UniformSource& source) {
  std::uint64_t tokens = 0;
  for (const std::size_t unit : lot) {
    HIPPOCRYPT_CHECK(unit < unit_tokens.size(), "a unit without a length");
    tokens += unit_tokens[unit];
  }
  std::size_t dropped = 0;
  while (tokens > capacity_tokens) {
    // A modulus of 64 random bits favours some unit by 2^-40 at most; which one is dropped does not
    // enter the proof at all.
    const auto victim = static_cast<std::ptrdiff_t>(source.next_u64() % lot.size());
    tokens -= unit_tokens[lot[static_cast<std::size_t>(victim)]];
    lot.erase(lot.begin() + victim);
    ++dropped;
  }
  return dropped;
}

}  // namespace hippocrypt::privacy
