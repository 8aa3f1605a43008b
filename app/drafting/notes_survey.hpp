#pragma once
// Reads the notes of a new configuration, and asks for their files and fields where it must.

#include <set>
#include <string>
#include <vector>

#include "app/drafting/dialogue.hpp"
#include "app/drafting/draft_options.hpp"
#include "clinical/drafting/terms.hpp"
#include "task/survey.hpp"

namespace hippocrypt::app {

struct NotesSurvey : task::TaskSurvey {
  std::size_t most_patients = 0;  ///< that one hospital trains on
  std::size_t most_notes = 0;     ///< that one hospital trains on
  std::size_t heldout_patients = 0, unlabelled_notes = 0;
  std::set<std::string> spellings;  ///< of all labels
  ListMatches matches;
  std::vector<notes::PairReport> pairs;  ///< one for each source
  std::vector<Notice> of_reading;        ///< are shown once the notes have been read for their task
  bool has_suggested_task = false;       ///< No option has said anything about the task.
  std::string remark;                    ///< on annotations that the task does not use
  std::string partition;                 ///< describes how the table is divided
};

/// Adds usable notes to `survey`. If it matters what cases without a code mean, a person says so,
/// and `source` keeps the answer. Errors: those of read_notes and `user.ask`; invalid_config and
/// unsupported (nothing names the patients).
Status survey_source(NotesSource& source, const Dialogue& user, NotesSurvey& survey);

/// Does so for all of the options' notes, and asks for notes if there are none.
Result<std::vector<NotesSource>> survey_notes(const DraftOptions& options, const Dialogue& user,
                                              NotesSurvey& survey);

}  // namespace hippocrypt::app
