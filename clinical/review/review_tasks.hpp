#pragma once
// The waiting cases as Label Studio's tasks, and its annotations as decisions.

#include "clinical/review/review_queue.hpp"

namespace hippocrypt::app {

/// Returns the waiting cases as tasks, and the labeling interface for them.
Result<std::string> review_tasks(ReviewQueue& queue);
std::string review_interface(const ReviewQueue& queue);

struct ImportedDecisions {
  std::size_t stored = 0;                  ///< includes those that the queue had already
  std::vector<std::string> refusals = {};  ///< a sentence for each of the others
};
/// Stores the annotations of Label Studio's JSON export. An annotation replaces its own earlier
/// form and a decision on an earlier text, and any other decision only with `replaces`. Errors:
/// those of read_text_file and of the queue; malformed.
Result<ImportedDecisions> import_review_tasks(const std::string& file, ReviewQueue& queue,
                                              bool replaces = false);

}  // namespace hippocrypt::app
