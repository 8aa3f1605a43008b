#pragma once
// Puts the lists of --terms into the task of a new configuration.

#include "app/planning/study_file.hpp"
#include "clinical/pipeline/term_tally.hpp"
#include "task/prediction.hpp"

namespace hippocrypt::cli {

/// Adds the terms and their kinds to `given`. Only with `may_be_drawn` can they come from a table
/// of new terms. Errors: invalid_config, limit_exceeded; those of open_term_lists.
Result<std::shared_ptr<const task::TermList>> add_listed_terms(const app::StudyAnswers& answers,
                                                               bool may_be_drawn,
                                                               task::TaskConfig& given);

/// Counts the matches of a list, if there is one, so that they are seen before training.
struct ListMatches {
  std::shared_ptr<const task::TermList> list = {};
  app::TermTally tally = {};

  void add(std::span<const notes::Note> notes);
  /// Errors: invalid_config (nothing has matched).
  Result<std::string> summary() const;
};

}  // namespace hippocrypt::cli
