#pragma once
// Chooses the patients on whom a hospital evaluates, and says what that costs.

#include <atomic>
#include <functional>
#include <vector>

#include "federation/common/federation_config.hpp"
#include "hippocrypt/gradient_engine.hpp"
#include "model/lora/lora_adapter.hpp"
#include "privacy/dp_sgd/dp_sgd_params.hpp"
#include "task/notes/note_file.hpp"

namespace hippocrypt::federation {

/// Holds the notes of each patient, or each note by itself, as privacy.unit says.
using ScoredUnits = std::vector<std::vector<notes::Note>>;
/// Holds task::CountLayout::size() exact counts for each unit.
using UnitCounts = std::vector<std::vector<float>>;

/// Scores an adapter. Whatever the adapter is, a unit's counts must depend on no other unit, and no
/// unit may cause an error. `engine` is the run's external engine, or null.
using UnitScorer = std::function<Result<UnitCounts>(
    const FederationConfig& config, model::LoraAdapter adapter, const ScoredUnits& units,
    const std::atomic<bool>& stop, const std::function<void(std::size_t done)>& on_unit,
    const std::shared_ptr<GradientEngine>& engine)>;

/// Takes the hospital's notes as they were read. Whether a unit is scored depends on that unit
/// alone. Errors: those of heldout_notes.
Result<ScoredUnits> scored_units(const FederationConfig& config, std::size_t hospital,
                                 const notes::NoteFile& file);

/// Returns the constants of one evaluation, which is a step that samples every unit. Its noisy sum
/// comes in multiples of the clip.
privacy::DpSgdParams evaluation_params(const EvaluationConfig& config,
                                       const privacy::DpSgdParams& training);

}  // namespace hippocrypt::federation
