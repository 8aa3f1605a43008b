#pragma once
// What `init` and `study create` add to a list of labels, and what they say about it.

#include "cli/commands/init_answers.hpp"
#include "cli/commands/init_notes.hpp"

namespace hippocrypt::cli {

/// Unless the answers or their start ask for older rules, lets a head read values in their context,
/// and gives each named field with one value the value for "none". The only field gets it if
/// `reading` says that an uncoded case has none.
void use_newest_matching(StudyAnswers& answers, const notes::ReadOptions& reading = {});

/// Warns of labels that cannot be told apart and of codes for "not recorded", and says which
/// targets the held-out patients can support.
void report_labels(const federation::FederationConfig& config, const NotesSurvey& survey);

}  // namespace hippocrypt::cli
