#pragma once
// Turns notes into typed results. Every command, service and API that asks a model does so here.

#include "app/inference/pipeline/note_result.hpp"
#include "app/inference/pipeline/pipeline_models.hpp"
#include "task/config/head_traits.hpp"
#include "task/task.hpp"

namespace hippocrypt::app {

using NoteList = std::vector<const notes::Note*>;

inline NoteList list_of(std::span<const notes::Note> input) {
  NoteList list;
  for (const notes::Note& note : input) list.push_back(&note);
  return list;
}

/// Only one thread at a time may use it, unless its writer is shared. It keeps no text, and what it
/// says about a note does not depend on the other notes. The `stop` that it is given must outlive
/// it.
class Pipeline {
 public:
  /// Errors: those of PipelineModels::open and of create.
  static Result<Pipeline> open(const ModelOptions& options, const task::Request& request,
                               const std::atomic<bool>& stop,
                               std::span<const notes::Note> input = {});

  /// Derives the task from request.flags and the model's record. A model that only judges mentions
  /// needs marked ones in `input`. Errors: invalid_config.
  static Result<Pipeline> create(PipelineModels models, task::Request request,
                                 const std::atomic<bool>& stop,
                                 std::span<const notes::Note> input = {});

  /// Asks for request.task as it is. Errors: invalid_config (a faulty rule link); those of task_for
  /// and Task::predictor.
  static Result<Pipeline> for_task(PipelineModels models, task::Request request,
                                   const std::atomic<bool>& stop);

  /// Returns all that the models find, at any confidence, and advances `progress` by one for each
  /// document. Errors: those of Predictor::predict.
  Result<task::Predictions> predict(std::span<const task::Document> documents,
                                    ProgressListener& progress) const;

  /// Predicts, and then applies the threshold, places and codes each mention, and chooses labels.
  /// The notes were read with so many `kept_fields`. Errors: the same.
  Result<std::vector<NoteResult>> run(const NoteList& input, ProgressListener& progress,
                                      std::size_t kept_fields = 0) const;
  Result<NoteResult> run(const notes::Note& note) const;

  const PipelineModels& models() const { return models_; }
  const std::atomic<bool>& stop() const { return *stop_; }
  const task::Request& request() const { return request_; }
  /// Returns what is asked, with the assertions of both models.
  const task::TaskConfig& task() const { return task_; }
  /// Returns the writer of a model that answers in free text, and else null.
  task::TextWriter* writer() const { return predictor_->writer(); }
  bool classifies() const { return !task_.labels.empty(); }
  bool gives_offsets() const {
    return classifies() ? head_traits(task_).gives_evidence : writer() == nullptr;
  }
  double threshold() const;
  const std::vector<Notice>& warnings() const { return warnings_; }

  /// Returns what the models have learned together, whichever kinds are asked for.
  task::TaskConfig learned() const;

 private:
  Pipeline(PipelineModels models, task::Request request, const std::atomic<bool>& stop);
  Result<task::Predictions> predict_cases(std::span<const task::Document> cases,
                                          ProgressListener& progress) const;
  void finish_mentions(NoteResult& result) const;

  PipelineModels models_;
  task::Request request_;
  task::TaskConfig task_;
  const std::atomic<bool>* stop_;
  std::unique_ptr<task::Predictor> predictor_;
  std::vector<Notice> warnings_;
};

}  // namespace hippocrypt::app
