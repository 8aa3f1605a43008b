#pragma once
// What each step of a run trains, and with which optimizer and learning rate. All of it is derived
// from public settings, and all steps use the same mechanism of DP-SGD.

#include <optional>

#include "federation/common/federation_config.hpp"
#include "federation/common/output_rounds.hpp"
#include "model/lora/lora_adapter.hpp"
#include "task/config/head_outputs.hpp"
#include "task/config/name_layout.hpp"

namespace hippocrypt::federation {

/// While the head trains alone, its loss is scaled so that a gradient of this length has the length
/// privacy.clip. That setting can thus be chosen for LoRA.
inline constexpr double head_clip = 1;

/// Every whitened row ends with this value, which trains the bias.
inline constexpr float whitened_constant = 0.2F;

/// Names the values that a step trains. The optimizer starts anew whenever they change.
struct Phase {
  model::Trainable factors = model::Trainable::b_only;
  model::FlatPart part = model::FlatPart::lora;
  std::size_t name_gradients = 0;  ///< With name features, so many values follow the head's.
  /// The step trains nothing, but fills the table from which this slice's words are selected.
  std::optional<std::uint32_t> word_slice = {};
  OutputPhase output = OutputPhase::none;  ///< Otherwise, the head is an output adapter.

  /// The head alone is trained for whitened features, and beside LoRA for raw ones.
  bool is_head_alone() const { return part == model::FlatPart::head; }
  /// An output adapter holds its own whitening instead.
  bool has_public_whitening() const { return is_head_alone() && output == OutputPhase::none; }
  /// Returns the sizes of the layers of its gradient.
  std::vector<std::size_t> layers(const model::LoraAdapter& adapter) const;
  std::size_t size(const model::LoraAdapter& adapter) const;
  std::vector<float> values(const model::LoraAdapter& adapter) const;
  /// Returns the settings of its optimizer, given those for LoRA.
  TrainingConfig optimizer(const TrainingConfig& training) const;
  bool operator==(const Phase&) const = default;
};

/// An encoder's head or an output adapter is trained alone first. All other steps train LoRA.
struct TrainingPhases {
  model::Trainable trainable = model::Trainable::b_only;  ///< The adapter's flat form holds these.
  std::uint64_t lora_steps = 0;
  /// Above 0, LoRA's two factors take turns of so many steps, B first (RoLoRA).
  std::uint64_t alternate_every = 0;
  std::uint64_t head_steps = 0;
  double head_rate = 0;
  model::FlatPart later = model::FlatPart::lora;  ///< The steps of LoRA train this.
  /// Says which rows of the head any hospital teaches. A hospital narrows it to its own.
  std::vector<bool> taught_rows = {};
  task::NameLayout names{task::TaskConfig{}};
  /// The first of the head's steps select words, with one slice for each round. Those of an output
  /// adapter count tokens and measure moments.
  std::uint64_t selection_steps = 0, steps_per_round = 1;
  OutputRounds output = {};

  static TrainingPhases of(const FederationConfig& config);
  Phase at(std::uint64_t step) const;
  /// Returns a phase that trains all values at once, and so costs at least as much as any other.
  Phase whole() const { return {trainable, model::FlatPart::lora_and_head}; }
  /// Takes a step's gradient, and clears the rows of `head` that are not taught and so hold
  /// only noise.
  void clear_fixed_rows(std::uint64_t step, const Matrix& head, std::span<float> gradient) const;
};

/// Selects the words of a step's slice, or an output adapter's tokens and whitening, if that step
/// ends a round. `values` is the flat form of an adapter of this shape, and its tables are the mean
/// of so many hospitals. Only one party of a run may do this.
void finish_selection(const FederationConfig& config, const model::LoraConfig& shape,
                      std::uint64_t step, std::size_t hospitals, std::span<float> values);

}  // namespace hippocrypt::federation
