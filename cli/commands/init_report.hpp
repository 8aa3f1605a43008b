#pragma once
// What `init` says about the file that it has written.

#include "app/drafting/draft.hpp"

namespace hippocrypt::cli {

/// Describes the task and the accounts, gives advice, and names the commands that follow.
void report_draft(const app::Draft& draft, const app::NotesSurvey& survey);

}  // namespace hippocrypt::cli
