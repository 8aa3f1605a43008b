#pragma once
// Sorts the differences between annotated and predicted mentions into kinds of error.

#include <string_view>
#include <vector>

#include "task/notes/mention.hpp"
#include "task/scoring/report.hpp"

namespace hippocrypt::task {

/// Returns the errors that strict F1 counts, so a value counts once in a document. A false negative
/// and a false positive at one place are one error if only the boundary, the kind or the assertion
/// differs.
std::vector<Mistake> fact_mistakes(std::string_view document,
                                   const std::vector<notes::Mention>& known,
                                   const std::vector<notes::Mention>& found);

}  // namespace hippocrypt::task
