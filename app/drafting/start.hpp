#pragma once
// What a new configuration takes over from the run that it continues. A study takes over only the
// model and the task, because `study update` continues a study with all of its settings.

#include <set>
#include <string>
#include <vector>

#include "app/drafting/steps.hpp"
#include "app/planning/inherited_settings.hpp"

namespace hippocrypt::app {

/// Takes the start's base model unless the options name one.
void inherit_model(DraftOptions& options, const Dialogue& user);

/// Holds what remains to be inherited once the notes are read.
struct Inheritance {
  bool is_same_kind = false;
  bool has_settings = false;         ///< Some were added to the options.
  SettingTexts of_hospitals = {};    ///< by "hospital.NAME.KEY"
  std::set<std::string> given = {};  ///< the keys of `--set`, also those without a value
};

/// Fills in what the options leave open: the start's settings, its options for reading, and the
/// name of its hospital. `--set KEY=` leaves a setting at its default.
Inheritance inherit_settings(DraftOptions& options, const Dialogue& user);

void inherit_hospital_settings(const Inheritance& inheritance, std::vector<HospitalName>& names);

/// Takes the start's fields and its list of terms, unless the options describe the task.
void inherit_fields(const DraftOptions& options, const Inheritance& inheritance,
                    task::TaskConfig& given);

/// Gives a study the start's type of task, with its lists and its columns of answers, where the
/// options leave them open. A study has no notes in which to find them.
void inherit_study_task(DraftOptions& options);

/// Takes the start's assertions and links, unless the options give others.
void inherit_mention_details(const task::TaskConfig& of_start, task::TaskConfig& given);

/// Keeps the start's values in a list of labels that was found in the notes, and says so.
void inherit_labels(const task::TaskConfig& of_start, task::TaskConfig& task, const Dialogue& user);

/// Adds the start's settings of [task] that the draft leaves open. A setting with which `redraft`
/// fails is left out. Errors: those of `redraft`.
Result<Draft> inherit_task_settings(DraftOptions& options, const Inheritance& inheritance,
                                    Draft draft, const Redraft& redraft, const Dialogue& user);

}  // namespace hippocrypt::app
