#pragma once
// SCAFFOLD (Karimireddy et al. 2020, arXiv:1910.06378, algorithm 1), the server's part. The global
// vector is [w, c], twice the adapter's length; an update is [delta w, delta c_i].

#include <numeric>

#include "federation/aggregator/strategies/updates.hpp"

namespace hippocrypt::federation {

/// w += learning_rate·mean(delta w); c += (weight of those in the round / total weight)·mean(delta
/// c_i), so that c stays the weighted mean of all hospitals' c_i. Carries nothing else: c is in the
/// vector. Works on a sum alone. Errors: mismatch (a vector of odd length).
class Scaffold : public Strategy {
 public:
  explicit Scaffold(const StrategySetup& setup) : setup_{setup} {}

  Result<std::vector<float>> apply(std::span<const float> global,
                                   const Contributions& contributions) override {
    if (global.size() % 2 != 0) {
      return Error{
          Errc::mismatch,
          "scaffold's vector holds an adapter and as many control variates, so it cannot have " +
              std::to_string(global.size()) + " values"};
    }
    HIPPOCRYPT_TRY(const auto mean, mean_update(global.size(), contributions));
    const auto weight = std::accumulate(contributions.weights.begin(), contributions.weights.end(),
                                        std::uint64_t{0});
    const double share = static_cast<double>(weight) / static_cast<double>(setup_.total_weight);
    std::vector<float> out(global.size());
    for (std::size_t i = 0; i < out.size(); ++i) {
      const double factor = i < out.size() / 2 ? setup_.config.learning_rate : share;
      out[i] = static_cast<float>(static_cast<double>(global[i]) + factor * mean[i]);
    }
    return out;
  }

 private:
  StrategySetup setup_;
};

}  // namespace hippocrypt::federation
