#pragma once
// Moves an adapter by noisy gradients, with the optimizer and the learning rate of each step's
// phase. A hospital uses it with its own noise, and the aggregator with shared noise.

#include <functional>
#include <span>
#include <variant>

#include "federation/optimizer/phases.hpp"
#include "model/training/optimizer.hpp"
#include "model/training/schedule.hpp"

namespace hippocrypt::federation {

/// What an optimizer remembers; the alternative says of which kind it is.
using OptimizerState = std::variant<model::AdamWState, model::SgdState>;

/// Steps count from 0 over the whole run. The state starts anew whenever the phase changes.
class AdapterOptimizer {
 public:
  /// Every step overwrites `adapter`. It and `config` must outlive the optimizer. Steps on stored
  /// rows are measured in the clipping norm `clip`. Errors: out_of_range (those of [training]).
  static Result<AdapterOptimizer> create(const FederationConfig& config,
                                         model::LoraAdapter& adapter, double clip);

  const TrainingPhases& phases() const { return phases_; }
  double rate_at(std::uint64_t step) const;
  std::size_t gradient_size(std::uint64_t step) const { return phases_.at(step).size(*adapter_); }

  /// Changes the gradient of a step that trains LoRA, given the values that it is for.
  using Correction = std::function<void(std::span<const float> values, std::span<float> gradient)>;
  /// Moves `values`, the adapter's flat form. A phase with a public whitening needs that matrix.
  void step(std::uint64_t step, std::vector<float> gradient, std::span<float> values,
            std::span<const float> whitening = {}, const Correction& correct = {});

  OptimizerState state() const;
  /// Resumes from the state after `last_step`. Errors: mismatch (another kind of optimizer, another
  /// size), not_finite (its numbers).
  Status restore(OptimizerState state, std::uint64_t last_step);

 private:
  using Kind = std::variant<model::AdamW, model::Sgd>;
  AdapterOptimizer(const FederationConfig& config, model::LoraAdapter& adapter, double clip,
                   model::Schedule schedule, Kind kind);
  static Result<Kind> kind_of(const TrainingConfig& training, OptimizerState state);
  void begin(Phase phase);

  TrainingConfig training_;
  TrainingPhases phases_;
  std::uint32_t steps_per_round_;
  model::Schedule schedule_;  ///< It covers the steps that train LoRA.
  model::LoraAdapter* adapter_;
  double clip_;
  Phase phase_;  ///< The state in `kind_` belongs to this phase.
  Kind kind_;
};

}  // namespace hippocrypt::federation
