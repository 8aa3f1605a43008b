#pragma once
// Holds what a user may say about a new configuration. option_table.cpp names each option.

#include <cmath>
#include <filesystem>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "app/planning/notes_source.hpp"
#include "task/config/task_config.hpp"

namespace hippocrypt::app {

/// A number from a flag, an answer or a start, which is parsed when it is given. The file gets it
/// as it was spelled, so that reading the draft says what is wrong with it.
class DraftNumber {
 public:
  DraftNumber() = default;
  explicit DraftNumber(std::string spelled);
  static DraftNumber counted(std::uint64_t count) { return DraftNumber{std::to_string(count)}; }

  bool is_open() const { return spelling_.empty(); }
  /// Returns nothing if it is open, or if what was given is no number.
  std::optional<double> value() const { return value_; }
  const std::string& spelling() const { return spelling_; }
  /// Returns it as a value of TOML, in which whatever is no number is a string.
  std::string toml() const;

 private:
  std::string spelling_;
  std::optional<double> value_;
};

struct HospitalName {
  std::string name;
  std::string title;                    ///< as the user wrote it, if that is no plain name
  std::vector<std::string> lines = {};  ///< further ones for its section
};

/// Says how one table is divided among simulated hospitals.
struct PartitionOptions {
  std::size_t hospitals = 0;  ///< 0: one for each value of the column
  std::string column;
  DraftNumber dirichlet;

  bool is_asked() const { return hospitals > 0 || !column.empty() || !dirichlet.is_open(); }
};

/// Holds the options that the user has given, and an empty one is open. Reading the draft says what
/// is wrong with one.
struct DraftOptions {
  std::string output = "study.toml";  ///< Paths in the file are relative to its folder.
  bool is_study = false;              ///< The notes are at the hospitals, and not on this machine.
  bool invites_server = false;        ///< The study has a blind server.

  std::vector<std::string> notes;
  std::vector<std::string> hospitals;  ///< one for each of `notes`, or none
  notes::ReadOptions fields;           ///< of all notes
  PartitionOptions partition;
  bool accepts_found = false;
  std::vector<std::string> servers;  ///< one pairing file or site file, or none

  std::string model, noise, effort, oracle;
  DraftNumber epsilon, patients, budget, rounds, epochs, batch_size, learning_rate;
  std::string start;  ///< an adapter or a run
  std::vector<std::string> cohorts;
  bool is_practice = false, is_internal = false, counts_first = false;
  bool is_activated = false;          ///< The adapter acts only on answers.
  std::vector<std::string> settings;  ///< KEY=VALUE

  std::string task_type;
  task::TaskConfig task;
  std::vector<std::string> name_tables;                ///< files with the names of labels
  std::vector<std::string> term_lists, skipped_terms;  ///< as in ModelOptions
  std::string example_file;
  std::string public_pairs;  ///< a table, or "none"; if it is empty, pairs may be invented
  std::string pattern_file;
  std::string inventor, inventor_url;  ///< the model that invents pairs, and where it is served

  // The steps of drafting fill these in.
  std::vector<NotesSource> with_splits;  ///< `notes` with their held-out files, or empty
  std::vector<std::string> frozen_factor;
  std::vector<std::string> patterns;  ///< the sentences of pattern_file
  bool measures_weights = true;  ///< It is false if the weights may hold what patients wrote.

  /// Returns `settings`, followed by those for which another option stands.
  std::vector<std::string> all_settings() const;
  /// Returns the text that the last of `settings` gives `key`; empty if none does.
  std::string setting(const std::string& key) const;
  bool plans_start() const { return !public_pairs.empty() && public_pairs != "none"; }
  bool names_labels() const { return !fields.label.empty() || !fields.label_file.empty(); }
  bool has_remote_server() const { return invites_server || !setting("server.site").empty(); }
  /// Returns whether the options name a blind server, or leave the choice to one that is invited.
  bool plans_for_server() const {
    return has_remote_server() ? !oracle.starts_with("plain") : oracle.starts_with("encrypted");
  }
  /// Returns whether `settings` give the key a value, or decline it with an empty one.
  bool mentions(const std::string& key) const;
  bool is_without_noise() const { return epsilon.value() == HUGE_VAL; }
  /// Returns whether the task's text may reach others, as it does with any model that has noise.
  bool publishes_task() const { return !is_internal && !is_without_noise(); }
  /// Returns whether no guarantee forbids that a blind server learns the rough size of the notes.
  bool may_show_size() const { return !is_study && (is_practice || is_internal); }
  bool charges_account() const {
    return !is_practice && !is_internal && setting("privacy.ledger") != "run";
  }
  /// Returns the ledger home that the new file will charge; empty if it charges no account.
  std::filesystem::path charged_home() const;
  /// Returns what `type`, `task` and `settings` together say of the task.
  task::TaskConfig given_task(std::string_view type) const;
};

/// Returns the value of a setting as it is, but a string of TOML without its quotes.
std::string unquoted_setting(const std::string& value);

/// Returns "KEY=[...]", as --set takes it.
std::string list_setting(const char* key, std::vector<std::string> values);

/// Returns the task of the adapter that the run continues; undeclared if there is none.
task::TaskConfig task_of_start(const DraftOptions& options);

}  // namespace hippocrypt::app
