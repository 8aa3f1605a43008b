#pragma once
// How a run ended, in a few lines: its result, its cost and headline, and the next step.

#include <string>

#include "app/records/runs/run_result.hpp"

namespace hippocrypt::app {

/// `next` is a line with the next command; without it, that is `eval`. Only a run on
/// synthetic or public notes may set `shows_a_note`.
std::string brief_summary(const StoredResult& result, const std::string& next = {},
                          bool shows_a_note = false);

}  // namespace hippocrypt::app
