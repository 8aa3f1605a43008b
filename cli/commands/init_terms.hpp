#pragma once
// Puts the lists of --terms into the task of a new configuration.

#include "app/planning/study_file.hpp"
#include "hippocrypt/result.hpp"

namespace hippocrypt::cli {

/// Adds the terms and their kinds to `given`. Only with `may_be_drawn` can they come from a table
/// of new terms. Errors: invalid_config, limit_exceeded; those of open_term_lists.
Status add_listed_terms(const app::StudyAnswers& answers, bool may_be_drawn,
                        task::TaskConfig& given);

}  // namespace hippocrypt::cli
