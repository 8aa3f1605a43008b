#pragma once
// The trainable parts of a run. Callers ask them for what they need, and not which kinds they are.

#include <vector>

#include "federation/common/parts/trainable_part.hpp"

namespace hippocrypt::federation {

/// A view that opens no file, and is cheap to make. The configuration must outlive it.
class Parts {
 public:
  using List = std::vector<std::unique_ptr<const TrainablePart>>;

  explicit Parts(const FederationConfig& config);

  /// The parts are in the order of their phases.
  List::const_iterator begin() const { return parts_.begin(); }
  List::const_iterator end() const { return parts_.end(); }

  /// Returns one or two, in the order of training. One on stored rows may have no steps.
  std::vector<Stage> stages() const;
  Stage last_stage() const { return stages().back(); }
  /// Returns the stage whose steps pass the model, if the run has one.
  std::optional<Stage> model_stage() const;
  /// Returns the rows that a hospital stores for the first stage, if that reads any.
  std::optional<StoredRows> stored_rows() const { return stages().front().rows; }
  /// Returns about the size of a file of so many of those, or 0 if the run stores none.
  std::uint64_t stored_bytes(std::uint64_t rows, const model::ModelConfig& shape) const;
  /// Returns how many of the last layers that run are passed backwards in any step.
  std::size_t adapted_layers(std::size_t model_blocks) const;
  /// Returns whether the notes pass the model once before the first step. A blind server then gets
  /// them padded to FederationConfig::token_bound().
  bool passes_notes_ahead() const;
  Readout readout() const;

 private:
  const FederationConfig* config_;
  List parts_;
};

}  // namespace hippocrypt::federation
