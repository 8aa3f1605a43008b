#pragma once
// The runs that `compare` and `simulate --compare-alone` make of a federation: as it is, one
// hospital alone, or all notes pooled. Each is a simulation in a folder under RunOptions::runs.
//
// A run that has finished there is only read. Any other begins anew, because a resumed run would
// have spent more privacy and time than those that it is paired with.

#include <cstddef>
#include <functional>
#include <set>
#include <string>

#include "app/training/start_run.hpp"

namespace hippocrypt::app::compare {

/// Returns a reader that keeps what it has read, so that many runs parse an export once.
federation::ExportReader caching_reader();

/// Trains the federation, in the folder "federated". Errors: those of start_run.
Result<actors::RunResult> train_federated(RunRequest request, const RunOptions& options);

/// Trains one hospital on its own notes, in a folder of its name, for the rounds that its budget
/// covers. Errors: budget_exhausted (it covers none), those of start_run.
Result<actors::RunResult> train_alone(RunRequest request, std::size_t hospital,
                                      federation::RunNotes& notes, const RunOptions& options);

/// Trains one hospital that has the notes and the batches of all, in the folder "pooled". Errors:
/// those of reading and writing notes, and of start_run.
Result<actors::RunResult> train_pooled(RunRequest request, federation::RunNotes& notes,
                                       const RunOptions& options);

/// Passes on the warnings among the events of many runs, each text once.
class DistinctWarnings {
 public:
  explicit DistinctWarnings(std::function<void(const Event&)> listener)
      : listener_{std::move(listener)} {}

  void hear(const Event& event) {
    const auto* warning = std::get_if<events::Warning>(&event);
    if (warning != nullptr && told_.insert(warning->text).second && listener_) listener_(event);
  }
  /// Counts the event as passed on already.
  void skip(const Event& event) {
    if (const auto* warning = std::get_if<events::Warning>(&event)) told_.insert(warning->text);
  }

 private:
  std::function<void(const Event&)> listener_;
  std::set<std::string> told_;
};

}  // namespace hippocrypt::app::compare
