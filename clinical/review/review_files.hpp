#pragma once
// The tables that leave a review queue.

#include "clinical/review/review_queue.hpp"

namespace hippocrypt::app {

/// Returns each case's newest decisions as the CSV table that notes::ReviewedLabels reads.
Result<std::string> review_table(ReviewQueue& queue);

/// Returns a CSV table with a row for every decision, the corrected ones too.
Result<std::string> decision_history(ReviewQueue& queue);

}  // namespace hippocrypt::app
