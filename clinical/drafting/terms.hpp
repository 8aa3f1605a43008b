#pragma once
// Puts the lists of --terms into the task of a new configuration.

#include "app/drafting/draft_options.hpp"
#include "clinical/pipeline/term_tally.hpp"
#include "hippocrypt/notice.hpp"
#include "task/prediction.hpp"

namespace hippocrypt::app {

/// Adds the terms and their kinds to `given`. Only with `may_be_drawn` can they come from a table
/// of new terms. Errors: invalid_config, limit_exceeded; those of open_term_lists.
Result<std::shared_ptr<const task::TermList>> add_listed_terms(const DraftOptions& options,
                                                               bool may_be_drawn,
                                                               const OnNotice& note,
                                                               task::TaskConfig& given);

/// Counts the matches of a list, if there is one, so that they are seen before training.
struct ListMatches {
  std::shared_ptr<const task::TermList> list = {};
  TermTally tally = {};

  void add(std::span<const notes::Note> notes);
  /// Errors: invalid_config (nothing has matched).
  Result<std::string> summary() const;
};

}  // namespace hippocrypt::app
