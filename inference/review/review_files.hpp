#pragma once
// The files that leave a review queue or return to it: the table of labels, and Label Studio's
// tasks.

#include "inference/review/review_queue.hpp"

namespace hippocrypt::app {

/// Returns the decisions as the CSV table that notes::ReviewedLabels reads.
Result<std::string> review_table(ReviewQueue& queue);

/// Returns the waiting cases as tasks, and the labeling interface for them.
Result<std::string> review_tasks(ReviewQueue& queue);
std::string review_interface(const ReviewedModel& model);

struct ImportedDecisions {
  std::size_t stored = 0;
  std::vector<std::string> refusals = {};  ///< a sentence for each of the others
};
/// Stores the annotations of Label Studio's JSON export, and replaces no decision. Errors: those of
/// read_text_file and of the queue; malformed.
Result<ImportedDecisions> import_review_tasks(const std::string& file, ReviewQueue& queue);

}  // namespace hippocrypt::app
