#include "app/inference/serve/note_workers.hpp"

#include "base/guarded_computation.hpp"
#include "base/parallel.hpp"
#include "task/generation/text_writer.hpp"

namespace hippocrypt::app {
namespace {

/// Small batches are faster side by side than with each operation divided among the cores. Workers
/// share the whole machine, so there is only one if the user has limited the threads.
std::size_t serving_workers(ModelSession& session, const ModelOptions& options) {
  const bool is_shared = session.oracle().oracle().is_thread_safe();
  if (!is_shared || threads_of(options) < machine_threads()) return 1;
  return std::min<std::size_t>(session.parallel_batches(), 8);
}

Result<std::vector<NoteResult>> run_silently(const Pipeline* pipeline, const NoteList& input) {
  ProgressListener silent;
  return pipeline->run(input, silent);
}

}  // namespace

Status NoteWorkers::start(Pipeline first, const task::Request& request,
                          const ModelOptions& options) {
  pipelines_.push_back(std::move(first));
  if (task::TextWriter* writer = pipeline().writer()) return writer->share();
  const PipelineModels& models = pipeline().models();
  std::size_t count = models.session() ? serving_workers(*models.session(), options) : 4;
  if (models.judge) count = std::min(count, serving_workers(*models.judge, options));
  while (pipelines_.size() < count) {
    HIPPOCRYPT_TRY(Pipeline own, Pipeline::create(models, request, pipeline().stop()));
    pipelines_.push_back(std::move(own));
  }
  std::vector<NoteQueue::Worker> workers;
  workers.reserve(count);
  for (const Pipeline& own : pipelines_) workers.emplace_back(std::bind_front(run_silently, &own));
  queue_ = std::make_unique<NoteQueue>(std::move(workers));
  return {};
}

Result<std::vector<NoteResult>> NoteWorkers::answer(std::span<const notes::Note> input) {
  if (queue_) return queue_->answer(input);
  return guarded_computation([&] { return run_silently(&pipeline(), list_of(input)); });
}

ServedWork NoteWorkers::work() const {
  if (queue_) return {queue_->notes(), queue_->batches(), queue_->waiting_notes()};
  const model::EngineCounts counts = pipeline().writer()->counts();
  return {counts.requests, counts.passes, counts.waiting};
}

}  // namespace hippocrypt::app
