#pragma once
// What a new configuration adds to a list of labels, and what is said about that list.

#include "app/drafting/notes_survey.hpp"
#include "federation/common/federation_config.hpp"

namespace hippocrypt::app {

/// Returns the lists of --names, or none if the options name the labels. Errors: those of
/// read_code_lists.
Result<std::vector<task::CodeList>> code_lists_of(const DraftOptions& options);

/// Takes the labels from the tables of --names, unless the options list them. A study has no notes
/// in which to find them. Errors: those of read_code_lists.
Status read_labels_of_tables(DraftOptions& options);

/// Gives those tables to a survey of notes instead, with the same errors.
Status survey_lists(const DraftOptions& options, const task::TaskConfig& of_start,
                    NotesSurvey& survey);

/// Unless the options or their start ask for older rules, lets a head read values in their context,
/// and gives each named field with one value the value for "none". The only field gets it if the
/// options say that an uncoded case has none.
void use_newest_matching(DraftOptions& options);

/// Errors: invalid_config (the notes have the label -1, which neither task lists).
Status check_unlabelled_code(const task::TaskConfig& given, const task::TaskConfig& of_start,
                             const NotesSurvey& survey);

/// Adds the tables of --names to the task. Errors: those of add_names_of_file.
Status read_label_names(DraftOptions& options, const Dialogue& user);

/// Warns of labels that cannot be told apart and of codes for "not recorded", and says which
/// targets the held-out patients can support.
void report_labels(const federation::FederationConfig& config, const NotesSurvey& survey,
                   const Dialogue& user);

}  // namespace hippocrypt::app
