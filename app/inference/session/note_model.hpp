#pragma once
// What a pipeline needs of the model that reads its notes: a transformer, or a list of terms.

#include "hippocrypt/model.hpp"
#include "task/prediction.hpp"

namespace hippocrypt::app {

class NoteModel {
 public:
  virtual ~NoteModel() = default;

  /// Returns what it has learned.
  virtual const task::TaskConfig& task() const = 0;
  /// Returns what `flags` ask of it. A model that only judges mentions needs marked ones in
  /// `input`. Errors: invalid_config.
  virtual Result<task::TaskConfig> settled(const task::TaskConfig& flags,
                                           std::span<const notes::Note> input) const = 0;
  /// Errors: those of task_for and Task::predictor.
  virtual Result<std::unique_ptr<task::Predictor>> predictor(const task::Request& request) = 0;
  virtual double default_threshold() const { return 0; }
  /// Hashes what it computes for one text. That covers weights, adapter and backend, wherever their
  /// files lie. It is empty without weights. Errors: those of the model.
  virtual Result<std::string> output_digest() { return std::string{}; }
  /// Does the same, alike on all processors if it can.
  virtual Result<std::string> portable_digest() { return output_digest(); }

  /// Names its base and its adapter, if it has them.
  const ModelOptions& source() const { return source_; }
  /// Returns the mark that each of its rows must carry if it is not private; else nothing.
  const std::string& row_mark() const { return row_mark_; }

 protected:
  ModelOptions source_;
  std::string row_mark_;
};

}  // namespace hippocrypt::app
