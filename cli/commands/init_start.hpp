#pragma once
// What `init --start` takes over from the run that it continues.

#include <functional>
#include <set>
#include <string>
#include <vector>

#include "app/planning/inherited_settings.hpp"
#include "app/planning/study_file.hpp"

namespace hippocrypt::cli {

/// Takes the start's base model unless the flags name one.
void inherit_model(app::StudyAnswers& answers);

/// Holds the flags of `init` that are no StudyAnswers, or whose defaults hide if they were given.
struct ContinuedFlags {
  const std::vector<std::string>& notes;
  notes::ReadOptions& fields;
  std::vector<std::string>& hospitals;
  bool has_effort = false, has_backend = false;
};

/// Holds what remains to be inherited once the notes are read.
struct Inheritance {
  bool is_same_kind = false;
  bool has_settings = false;            ///< Some were added to the answers.
  app::SettingTexts of_hospitals = {};  ///< by "hospital.NAME.KEY"
  std::set<std::string> given = {};     ///< the keys of `--set`, also those without a value
};

/// Fills in what the flags leave open: the start's settings, its options for reading, and the name
/// of its hospital. `--set KEY=` leaves a setting at its default.
Inheritance inherit_settings(app::StudyAnswers& answers, const ContinuedFlags& flags);

void inherit_hospital_settings(const Inheritance& inheritance,
                               std::vector<app::HospitalName>& names);

/// Takes the start's fields and its list of terms, unless the flags describe the task.
void inherit_fields(const app::StudyAnswers& answers, const Inheritance& inheritance,
                    const notes::ReadOptions& fields, task::TaskConfig& given);

/// Takes the start's assertions and links, unless the flags give others.
void inherit_mention_details(const task::TaskConfig& of_start, task::TaskConfig& given);

/// Keeps the start's values in a list of labels that was found in the notes, and says so.
void inherit_labels(const task::TaskConfig& of_start, task::TaskConfig& task);

/// Adds the start's settings of [task] that the written file leaves open. `write` writes that file
/// again, and a setting with which it fails is left out. Errors: those of `write`.
Result<federation::FederationConfig> inherit_task_settings(
    app::StudyAnswers& answers, const Inheritance& inheritance, federation::FederationConfig config,
    const std::function<Result<federation::FederationConfig>()>& write);

/// Prints the settings in which the written file differs from its start.
void report_changes_from_start(const app::StudyAnswers& answers,
                               const federation::FederationConfig& config);

}  // namespace hippocrypt::cli
