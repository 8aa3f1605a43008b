#pragma once
// The text of a new configuration, as `hippocrypt init` writes it from a user's answers.

#include <filesystem>
#include <string>
#include <string_view>
#include <vector>

#include "app/settings/setting_keys.hpp"
#include "task/config/task_config.hpp"
#include "task/notes/read_options.hpp"

namespace hippocrypt::app {

/// A hospital's notes, and the fields that their names do not tell.
struct NotesSource {
  std::string path;
  notes::ReadOptions fields;
  std::string case_field = "note";  ///< as reading has found it
};

struct HospitalName {
  std::string name;
  std::string title;                    ///< as the user wrote it, if that is no plain name
  std::vector<std::string> lines = {};  ///< further ones for its section
};

/// Says how one table is divided among simulated hospitals.
struct PartitionAnswers {
  std::size_t hospitals = 0;  ///< 0: one for each value of the column
  std::string column, dirichlet;

  bool is_asked() const { return hospitals > 0 || !column.empty() || !dirichlet.empty(); }
};

/// Holds the answers as the user wrote them; loading the file says what is wrong with one.
struct StudyAnswers {
  std::string output = "study.toml";
  std::string model;
  std::string epsilon, patients;
  std::string rounds;  ///< empty: the default
  std::string effort = "standard";
  std::string start;  ///< an adapter or a run; empty: none
  std::vector<std::string> cohorts = {};
  std::string oracle = "auto";
  bool is_practice = false, is_internal = false;
  bool is_activated = false;             ///< The adapter acts only on answers.
  std::vector<std::string> settings;     ///< KEY=VALUE
  std::vector<std::string> name_tables;  ///< files with the names of labels
  task::TaskConfig task;
  std::vector<std::string> term_lists, skipped_terms;  ///< as in ModelOptions
  std::string example_file;
  std::vector<std::string> frozen_factor;  ///< as add_public_factor() has measured it
  PartitionAnswers partition;
  bool measures_model = true;  ///< The file records the scale of its weights, and its tokenizer.

  /// Returns the text that the last of `settings` gives `key`; empty if none does.
  std::string setting(const std::string& key) const;
  bool is_without_noise() const;
  /// Returns whether the task's text may reach others, as it does with any model that has noise.
  bool publishes_task() const { return !is_internal && !is_without_noise(); }
  bool charges_account() const {
    return !is_practice && !is_internal && setting("privacy.ledger") != "run";
  }
  /// Returns the ledger home that the new file will charge; empty if it charges no account.
  std::filesystem::path charged_home() const;
  /// Returns what `type`, `task` and `settings` together say of the task.
  task::TaskConfig given_task(std::string_view type) const;
};

/// With a blind server, chooses an adapter on the last quarter of a decoder's layers and keeps the
/// hidden states below it, so that each note crosses the server once. Returns false, and changes
/// nothing, for a shallow model or if the answers decide any of that themselves.
bool send_notes_once(StudyAnswers& answers);

/// Returns the file for these hospitals, with `names` in the order of their `sources`.
std::string study_text(const StudyAnswers& answers, const std::vector<NotesSource>& sources,
                       const std::vector<HospitalName>& names);

/// Returns "KEY=[...]", as --set takes it.
std::string list_setting(const char* key, std::vector<std::string> values);

/// Returns the value of a `notes` key: the path, or a table where there are reading options.
std::string notes_value(const NotesSource& notes);

/// Returns a name that a folder can have, derived from any text.
std::string plain_name_of(const std::string& text);

/// Returns the task of the adapter that the run continues; undeclared if there is none.
task::TaskConfig task_of_start(const StudyAnswers& answers);

}  // namespace hippocrypt::app
