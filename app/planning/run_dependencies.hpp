#pragma once
// Finds every model that a run's result depends on. privacy/statement/dependencies.hpp has the rule
// for them.

#include <span>

#include "federation/client/data/run_notes.hpp"
#include "privacy/statement/dependencies.hpp"

namespace hippocrypt::app {

struct RunDependencies {
  std::vector<privacy::Dependency> all;  ///< begins with the base model and the start
  privacy::ModelHistory used;            ///< of those that give the run outputs and no weights
};

/// Notes that cannot be read are not trained on, so they add nothing. Errors: those of
/// initial_dependencies and history_of_model.
Result<RunDependencies> find_dependencies(federation::RunNotes& notes,
                                          std::span<const std::size_t> hospitals,
                                          const std::filesystem::path& first_adapter = {});

}  // namespace hippocrypt::app
