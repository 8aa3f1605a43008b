#pragma once
// Opens what MentionOptions name, so that commands, the service, Python and counts all agree.

#include "inference/pipeline/mention_coder.hpp"
#include "inference/pipeline/note_result.hpp"
#include "inference/session/model_session.hpp"
#include "task/task.hpp"

namespace hippocrypt::app {

/// Returns the options of the model for assertions. It always computes locally, in the same way as
/// the `first` model. Errors: invalid_config (it has not learned any); those of with_base_model.
Result<ModelOptions> assertion_model_options(const std::string& name, const ModelOptions& first);

/// Copies share the model and the terminology.
struct MentionDetails {
  std::shared_ptr<ModelSession> judge = {};  ///< decides assertions; null: the first model does
  std::optional<MentionCoder> coder = {};

  /// `first` and `learned` describe the model that finds the mentions. `stop` must outlive the
  /// result. Errors: those of assertion_model_options, ModelSession::open and MentionCoder::open.
  static Result<MentionDetails> open(const MentionOptions& options, const ModelOptions& first,
                                     const task::TaskConfig& learned,
                                     const std::atomic<bool>& stop);

  /// Returns a digest that is the same on every machine. It is empty without any details.
  std::string digest() const;

  /// Errors: invalid_config (details for labels); those of Task::table.
  Result<NoteWork> table(const task::Task& answering, ModelSession& session, task::Request request,
                         const task::TableInput& input) const;
};

}  // namespace hippocrypt::app
