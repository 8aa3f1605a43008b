#pragma once
// Lets `init` read inputs and answers as the task generation will, and record their columns.

#include <string>
#include <vector>
#include "cli/commands/init_notes.hpp"

namespace hippocrypt::cli {

/// Makes `fields` read the notes at `paths` for the task generation. If they have the columns that
/// the template names beside {text}, these move into the input of `given`.
void read_as_pairs(app::StudyAnswers& answers, const task::TaskConfig& of_start,
                   const std::vector<std::string>& paths, task::TaskConfig& given,
                   notes::ReadOptions& fields);

/// Surveys the notes once more, after they have turned out to be pairs. Errors: those of
/// survey_notes.
Status survey_as_pairs(app::StudyAnswers& answers, const task::TaskConfig& of_start,
                       std::vector<NotesSource>& sources, task::TaskConfig& given,
                       NotesSurvey& survey);

/// Gives the task the rules by which the notes were read, and the columns on which all sources
/// agree.
void record_reading(const std::vector<NotesSource>& sources, const NotesSurvey& survey,
                    task::TaskConfig& task);

/// Keeps what was found in the inputs of the task generation out of the task if nobody can confirm
/// it. That task learns without it, so a script need not stop.
void leave_shared_words_in_inputs(task::TaskConfig& task, const task::TaskConfig& given);

}  // namespace hippocrypt::cli
