#pragma once
// Describes consecutive steps that train the same values. All steps use the same mechanism of
// DP-SGD, whatever their phase.

#include <functional>
#include <span>

#include "model/lora/lora_adapter.hpp"

namespace hippocrypt::federation {

class TrainablePart;

/// The optimizer starts anew whenever the phase or its turn changes.
struct Phase {
  enum class Input : std::uint8_t { model, stored_rows, whitened_rows };

  const TrainablePart* part = nullptr;  ///< It leads the phase.
  std::uint8_t kind = 0;                ///< The part numbers its phases.
  Input input = Input::model;
  std::uint64_t first_step = 0, steps = 0;
  /// Above 0, the steps are divided into turns of so many. `turn` counts them from 0.
  std::uint64_t turn_steps = 0, turn = 0;
  /// Its steps train nothing, but fill a table that the end of a round selects from.
  bool fills_table = false;
  double peak_rate = 0;  ///< It is the learning rate of steps on stored rows.
  model::Trainable factors = model::Trainable::b_only;
  bool trains_head = false;  ///< The gradient has values for LoraAdapter::head().
  /// This part has joined the phase, and has so many values at the end of its gradient.
  const TrainablePart* companion = nullptr;
  std::size_t companion_values = 0;

  bool passes_model() const { return input == Input::model; }
  bool has_public_whitening() const { return input == Input::whitened_rows; }
  /// Returns the sizes of the layers of its gradient.
  std::vector<std::size_t> layers(const model::LoraAdapter& adapter) const;
  std::size_t size(const model::LoraAdapter& adapter) const;
  /// Returns the values that a step through the model moves, and where they are in the flat form.
  std::vector<float> values(const model::LoraAdapter& adapter) const;
  model::FlatPart flat_part() const {
    return trains_head ? model::FlatPart::lora_and_head : model::FlatPart::lora;
  }
  /// Gives the companion, if there is one, its end of the optimizer's change.
  void move_companion(std::span<const float> change, model::LoraAdapter& adapter) const;
  bool operator==(const Phase&) const = default;
};

/// Holds what a part needs to apply one step.
struct NoisyStep {
  std::span<const float> gradient;
  /// With this factor, the steps of a round add their mean to a table, in clipping norms.
  float table_share = 0;
  std::span<const float> whitening;  ///< It is (hidden + 1, hidden + 1) where the phase has one.
  /// Takes the optimizer's step on values that have the form of the gradient.
  std::function<void(std::span<float> values)> descend;

  /// Returns the optimizer's step as a change of values.
  std::vector<float> change() const {
    std::vector<float> values(gradient.size());
    descend(values);
    return values;
  }
  void add_to(std::span<float> table) const {
    HIPPOCRYPT_CHECK(table.size() == gradient.size());
    for (std::size_t i = 0; i < table.size(); ++i) table[i] += table_share * gradient[i];
  }
};

}  // namespace hippocrypt::federation
