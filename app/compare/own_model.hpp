#pragma once
// Builds a hospital's own model on a study, and compares it with the study's model and with one
// that the hospital trains alone. All of it is local, has no noise and charges nothing.

#include <atomic>
#include <span>

#include "app/records/runs/own_model.hpp"
#include "base/progress_listener.hpp"
#include "federation/common/federation_config.hpp"
#include "task/notes/note.hpp"
#include "task/scoring/measure.hpp"

namespace hippocrypt::app::compare {

struct OwnModelFiles {
  std::filesystem::path own, alone;  ///< `alone` is empty unless held-out notes have answers
};

/// Writes the configurations of both internal runs into the study's run folder. `hospital` may be
/// empty if only one has notes here. Errors: not_found (the run has no adapter), invalid_config,
/// io, those of config_with_notes_of and read_notes.
Result<OwnModelFiles> write_own_model_files(const std::filesystem::path& study_run,
                                            const std::string& hospital);

/// Returns an adapter's measure on all of these notes. Errors: those of ModelSession::of_run and
/// task_measure.
Result<task::TaskMeasure> measure_adapter(const federation::FederationConfig& config,
                                          const std::filesystem::path& adapter,
                                          std::span<const notes::Note> notes,
                                          ProgressListener& progress,
                                          const std::atomic<bool>& stop);

/// Scores the three runs on the own run's held-out patients, and saves that in its folder. Errors:
/// io, those of config_of_run and measure_adapter.
Result<OwnModelComparison> compare_own_model(const std::filesystem::path& study_run,
                                             const std::filesystem::path& alone_run,
                                             const std::filesystem::path& own_run,
                                             ProgressListener& progress,
                                             const std::atomic<bool>& stop);

}  // namespace hippocrypt::app::compare
