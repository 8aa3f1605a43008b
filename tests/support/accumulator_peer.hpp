#pragma once
// Shows a test the integers of a clipped sum, which the product releases only with noise.

#include "privacy/dp_sgd/clipping.hpp"

namespace hippocrypt::privacy {

struct LotAccumulatorTestPeer {
  static std::vector<std::int64_t> integers(const LotAccumulator& lot) {
    const auto values = lot.sum_.reveal();
    return {values.begin(), values.end()};
  }
};

}  // namespace hippocrypt::privacy
