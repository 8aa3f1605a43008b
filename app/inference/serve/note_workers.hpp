#pragma once
// Answers the notes of concurrent requests. A model that writes answers leaves the batches to its
// generation engine, and any other gets a queue with workers.

#include "app/inference/serve/note_queue.hpp"
#include "app/inference/serve/service_metrics.hpp"

namespace hippocrypt::app {

/// Once it has started, any number of threads may use it, and nothing else may use the model.
class NoteWorkers {
 public:
  /// Errors: those of Pipeline::create and TextWriter::share.
  Status start(Pipeline first, const task::Request& request, const ModelOptions& options);

  const Pipeline& pipeline() const { return pipelines_.front(); }
  /// Errors: those of Pipeline::run.
  Result<std::vector<NoteResult>> answer(std::span<const notes::Note> input);
  ServedWork work() const;

 private:
  std::deque<Pipeline> pipelines_;
  std::unique_ptr<NoteQueue> queue_;
};

}  // namespace hippocrypt::app
