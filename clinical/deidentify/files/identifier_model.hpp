#pragma once
// Lets a model that extracts facts find identifiers: a run's head, an encoder that was fine-tuned
// elsewhere, or a decoder's adapter.

#include <atomic>

#include "app/inference/pipeline/pipeline_models.hpp"
#include "base/progress_listener.hpp"
#include "clinical/deidentify/engine.hpp"
#include "clinical/deidentify/kinds.hpp"

namespace hippocrypt::app {

/// An evaluation shows what these thresholds would give.
inline constexpr std::array compared_thresholds{0.05, 0.1, 0.3, 0.5};

/// Returns the model with the rules of each text's language, and warns of kinds without a category.
/// The scorer fails for a text that the model has not read to its end. `stop` must outlive it.
/// Errors: invalid_config (the model was not trained to extract, or all its kinds are kept).
Result<privacy::Finders> model_finders(const PipelineModels& models,
                                       const privacy::KindCategories& categories,
                                       std::optional<double> threshold, ProgressListener& progress,
                                       const std::atomic<bool>& stop);

}  // namespace hippocrypt::app
