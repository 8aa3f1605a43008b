#pragma once
// Finds the patients whom a model or its starts have learned from.

#include "base/progress_listener.hpp"
#include "hippocrypt/model.hpp"
#include "task/scoring/report.hpp"

namespace hippocrypt::app {

struct PipelineModels;

/// Returns the folder of the run that has made an adapter; empty for a copy.
std::filesystem::path run_of_adapter(const std::filesystem::path& adapter);
/// Returns that of the first model's adapter; empty also without such a model.
std::filesystem::path run_of_models(const PipelineModels& models);

/// Each set holds IDs as ScoredNotes::notes has them.
struct SeenPatients {
  std::set<std::string> by_model, by_starts, by_starts_without_noise;
};

/// Recognises a patient by a note that a run has trained on. It warns of patients who only have the
/// same ID, and of training notes that cannot be read. With `only_starts`, it skips the first run.
SeenPatients find_seen_patients(const ModelOptions& model, const task::ScoredNotes& scored,
                                bool only_starts, ProgressListener& progress);

/// Returns the training inputs of the adapter's run and of its starts, as far as they can be read.
/// Those that came with `scored` are not read again.
notes::TrainedInputs trained_inputs_of(std::filesystem::path adapter,
                                       const task::ScoredNotes& scored);

}  // namespace hippocrypt::app
