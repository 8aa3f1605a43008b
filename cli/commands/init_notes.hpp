#pragma once
// Reads the notes that `init` is given, and asks for their files and fields where it must.

#include <string>
#include <vector>

#include "app/planning/study_file.hpp"
#include "cli/support/app_names.hpp"
#include "clinical/commands/init_terms.hpp"
#include "task/survey.hpp"

namespace hippocrypt::cli {

struct NotesSurvey : task::TaskSurvey {
  std::size_t most_patients = 0;  ///< that one hospital trains on
  std::size_t heldout_patients = 0, unlabelled_notes = 0;
  std::set<std::string> spellings;  ///< of all labels
  ListMatches matches;
  std::vector<notes::PairReport> pairs;  ///< one for each source
};

/// Adds the notes to `survey`, and asks for them if there are no `paths`. Errors: those of
/// read_notes and ask; invalid_config and unsupported (nothing names the patients).
Result<std::vector<NotesSource>> survey_notes(const std::vector<std::string>& paths,
                                              const notes::ReadOptions& fields,
                                              NotesSurvey& survey);

}  // namespace hippocrypt::cli
