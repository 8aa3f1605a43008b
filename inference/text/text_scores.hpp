#pragma once
// Measures how well an open model predicts texts.

#include <span>
#include <string>
#include <string_view>

#include "hippocrypt/model.hpp"
#include "inference/session/model_session.hpp"

namespace hippocrypt::app {

/// Errors: those of Model::score.
Result<Score> score_in_windows(ModelSession& session, std::span<const std::string> texts,
                               const ScoreOptions& options);

/// Errors: those of Model::score_completion.
Result<Score> score_after_prompt(ModelSession& session, std::string_view prompt,
                                 std::string_view completion);

}  // namespace hippocrypt::app
