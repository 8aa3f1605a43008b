#pragma once
// Measures how well an open model predicts texts.

#include <span>
#include <string>
#include <string_view>

#include "app/inference/session/model_session.hpp"
#include "base/progress_listener.hpp"
#include "hippocrypt/model.hpp"
#include "task/notes/note.hpp"

namespace hippocrypt::app {

/// Errors: those of Model::score.
Result<Score> score_in_windows(ModelSession& session, std::span<const std::string> texts,
                               const ScoreOptions& options);

/// Errors: those of Model::score_completion.
Result<Score> score_after_prompt(ModelSession& session, std::string_view prompt,
                                 std::string_view completion);

/// Scores the answers of the notes in the format of the session's task, which is generation. Each
/// note advances `progress` by one. Errors: out_of_range (none has an answer); cancelled; the
/// model's.
Result<Score> score_answers(ModelSession& session, std::span<const notes::Note> input,
                            ProgressListener& progress, const std::atomic<bool>& stop);

}  // namespace hippocrypt::app
