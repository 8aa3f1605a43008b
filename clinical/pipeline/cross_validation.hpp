#pragma once
// Scores an own model that has too few held-out patients by five-fold cross-validation.

#include "clinical/review/answered_cases.hpp"
#include "federation/common/parts/parts.hpp"

namespace hippocrypt::app {

/// It costs no privacy budget only for an internal run, and little time only for a head.
inline bool uses_cross_validation(const federation::FederationConfig& config,
                                  std::size_t heldout_patients) {
  const federation::Parts parts{config};
  return heldout_patients < 100 && config.privacy.is_internal && !parts.readout().generates &&
         !parts.model_stage() && !config.encryption.uses_server() && config.hospitals.size() == 1 &&
         !config.hospitals.front().notes.empty();
}

/// Gives `model` its scores, and the words for their weaker promise. Errors: those of read_notes,
/// `train` and the pipeline.
Status cross_validate(const Pipeline& pipeline, const federation::FederationConfig& config,
                      TrainFold train, ReviewedModel& model, ProgressListener& progress);

}  // namespace hippocrypt::app
