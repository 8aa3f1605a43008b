#pragma once
// The interface of one thing that a run trains. A part is public: every party derives it from the
// settings, and it sees no note. What it does with a noisy sum thus costs no privacy budget.

#include <memory>
#include <optional>

#include "base/random.hpp"
#include "federation/common/federation_config.hpp"
#include "federation/common/parts/phase.hpp"
#include "federation/common/parts/stage.hpp"
#include "federation/common/round_values.hpp"
#include "task/config/annotated.hpp"

namespace hippocrypt::federation {

/// Says how a trained model gives its answers, and thus how it can be judged.
struct Readout {
  bool generates = true;          ///< It writes them token by token.
  bool answers_untrained = true;  ///< The model that the run begins with has answers too.
  /// A lower held-out loss means a better model. Clipping makes some parts overconfident, so that
  /// their loss rises while their answers improve.
  bool loss_ranks_models = true;
};

/// Holds the places in the flat form that a phase may change, with those of its companion.
struct ChangedValues {
  ValueRange by_steps = {};
  ValueRange by_round = by_steps;  ///< It includes what finish_round() writes.
};

/// The configuration must outlive the part. A part overrides only what it has.
class TrainablePart {
 public:
  explicit TrainablePart(const FederationConfig& config) : config_{config} {}
  virtual ~TrainablePart() = default;

  /// Returns the stage that it leads. A part without one learns in the stage of another.
  virtual std::optional<Stage> stage() const { return {}; }
  virtual void change_readout(Readout&) const {}

  /// Adds its values to the shape of the run's adapter. Errors: invalid_config, out_of_range.
  virtual Status add_shape(const model::ModelConfig&, model::LoraLiteral&) const { return {}; }
  /// Adds the values that only training needs, which a stored adapter lacks.
  virtual void add_training_room(model::LoraLiteral&) const {}
  /// Writes those of its untrained values that are not zero.
  virtual void initialize(model::LoraAdapter&) const {}

  /// Returns the phases that it leads, in order and without their first steps. Any may be empty.
  virtual std::vector<Phase> phases() const { return {}; }
  /// Adds its values to another part's phase, if it learns there.
  virtual void join(Phase&) const {}
  /// Returns which rows of the adapter's head these annotations teach. Empty means all.
  virtual std::vector<bool> taught_rows(task::AnnotatedValues) const { return {}; }

  /// These are called for the phases that it leads.
  virtual std::vector<std::size_t> layers(const Phase&, const model::LoraAdapter&) const {
    return {};
  }
  /// `head` is the place in the flat form at which LoRA's values end.
  virtual ChangedValues changed_values(const Phase&, const model::LoraAdapter&,
                                       std::size_t /*head*/) const {
    return {};
  }
  virtual void update(const Phase&, const NoisyStep&, model::LoraAdapter&) const {}
  /// Moves a companion on stored rows by its end of the optimizer's change.
  virtual void follow(const Phase&, std::span<const float>, model::LoraAdapter&) const {}
  /// Ends a round, which counts from 0. `values` is the flat form of an adapter of this shape, and
  /// its tables are the mean of so many hospitals.
  virtual void finish_round(std::uint64_t /*round*/, std::size_t /*hospitals*/,
                            const model::LoraConfig& /*shape*/, std::span<float> /*values*/) const {
  }

  /// Writes values under which its steps take longest, if that depends on them.
  virtual void fill_for_timing(model::LoraAdapter&) const {}
  /// Writes random values of this size for an audit, where the flat form has a structure.
  virtual void fill_for_audit(double /*size*/, SeededSequence&, model::LoraAdapter&) const {}

 protected:
  const FederationConfig& config() const { return config_; }

 private:
  const FederationConfig& config_;
};

std::unique_ptr<TrainablePart> lora_part(const FederationConfig& config);
std::unique_ptr<TrainablePart> head_part(const FederationConfig& config);
std::unique_ptr<TrainablePart> name_part(const FederationConfig& config);
std::unique_ptr<TrainablePart> output_part(const FederationConfig& config);
std::unique_ptr<TrainablePart> selector_part(const FederationConfig& config);

}  // namespace hippocrypt::federation
