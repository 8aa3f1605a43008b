#pragma once
// Puts the phases of a run's parts in order, and says what each step trains. All of it is derived
// from public settings.

#include "federation/common/parts/parts.hpp"

namespace hippocrypt::federation {

/// The configuration must outlive it.
class TrainingPhases {
 public:
  explicit TrainingPhases(const FederationConfig& config);

  const Parts& parts() const { return parts_; }
  /// Returns them in order, also those without steps. The last is LoRA's.
  const std::vector<Phase>& all() const { return phases_; }
  /// The last phase has no end.
  Phase at(std::uint64_t step) const;
  /// Returns a phase that trains all values at once, and so costs at least as much as any other.
  Phase whole() const;
  /// Returns the factors that the adapter's flat form holds.
  model::Trainable trainable() const { return phases_.back().factors; }

  /// Keeps the rows of the head fixed that notes with these annotations do not teach. At first,
  /// those of all hospitals count.
  void teach_only(task::AnnotatedValues annotated);
  /// Takes a step's gradient, and clears the rows of `head` that are not taught and so hold
  /// only noise.
  void clear_fixed_rows(std::uint64_t step, const Matrix& head, std::span<float> gradient) const;

 private:
  Parts parts_;
  std::vector<Phase> phases_;
  std::vector<bool> taught_rows_;
};

/// Returns what each round of a run with this adapter carries.
RoundValues round_values_of(const FederationConfig& config, const model::LoraAdapter& adapter);

/// Lets every part end its round, if that step ends one. `values` is the flat form of an adapter of
/// this shape, and its tables are the mean of so many hospitals. Only one party of a run may do
/// this.
void finish_selection(const FederationConfig& config, const model::LoraConfig& shape,
                      std::uint64_t step, std::size_t hospitals, std::span<float> values);

}  // namespace hippocrypt::federation
