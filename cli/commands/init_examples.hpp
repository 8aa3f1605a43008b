#pragma once
// Adds few-shot examples to the task of `init` or `study create`.

#include "app/planning/study_file.hpp"
#include "hippocrypt/result.hpp"

namespace hippocrypt::cli {

/// Takes the examples of the flags, and compares them and the task's other public text with the
/// user's `own` notes. Without examples, it says what they are for, and asks for a file if
/// `may_ask` and there is a terminal. Errors: those of ask, read_example_file, check_examples_fit
/// and check_public_text.
Status settle_examples(app::StudyAnswers& flags, const std::vector<app::NotesSource>& own,
                       bool may_ask);

}  // namespace hippocrypt::cli
