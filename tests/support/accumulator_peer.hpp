#pragma once
// Shows a test the integers of a clipped sum, which the product releases only with noise.

#include "privacy/dp_sgd/clipping.hpp"

namespace hippocrypt::privacy {

struct LotAccumulatorTestPeer {
  static std::vector<std::int64_t> integers(const LotAccumulator& lot) {
    const auto values = lot.sum_.reveal();
    return {values.begin(), values.end()};
  }
  static std::int64_t counter(const LotAccumulator& lot) { return lot.below_clip_; }
  static std::vector<double> sum(const LotAccumulator& lot) {
    std::vector<double> out;
    for (const std::int64_t x : lot.sum_.reveal()) {
      out.push_back(static_cast<double>(x) * lot.rule().unit());
    }
    return out;
  }
};

}  // namespace hippocrypt::privacy
