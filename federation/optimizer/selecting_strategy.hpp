#pragma once
// Lets the trainable parts end each round at the aggregator, where they select words or tokens.
// That only post-processes a sum which has noise.

#include <memory>

#include "federation/aggregator/strategies/strategy.hpp"
#include "federation/optimizer/phases.hpp"

namespace hippocrypt::federation {

/// Does what `inner` does, and then finish_selection().
class SelectingStrategy final : public Strategy {
 public:
  SelectingStrategy(std::unique_ptr<Strategy> inner, FederationConfig config,
                    model::LoraConfig shape)
      : inner_{std::move(inner)}, config_{std::move(config)}, shape_{std::move(shape)} {}

  Result<std::vector<float>> apply(std::span<const float> global,
                                   const Contributions& contributions) override {
    HIPPOCRYPT_TRY(std::vector<float> next, inner_->apply(global, contributions));
    finish_selection(config_, shape_,
                     std::uint64_t{contributions.round} * config_.run.steps_per_round - 1,
                     contributions.hospitals.size(), next);
    return next;
  }
  std::string note() const override { return inner_->note(); }
  Bytes save() const override { return inner_->save(); }
  Status restore(ByteView state) override { return inner_->restore(state); }

 private:
  std::unique_ptr<Strategy> inner_;
  FederationConfig config_;
  model::LoraConfig shape_;
};

}  // namespace hippocrypt::federation
