#pragma once
// Names changed settings as a user has written them. Runs and parties compare the values in effect,
// most of which are derived, so the first one that differs is seldom the one that was changed.

#include <optional>
#include <string>
#include <vector>

#include "app/settings/shared_settings.hpp"

namespace hippocrypt::app {

/// Compares with the federation's file of a party, whose copy of the model may have any name.
std::vector<SettingChange> offered_changes(const Document& own, const toml::table& offered);

struct ChangeWords {
  std::string after;   ///< such as "privacy.epsilon is 3 and run.rounds is 5"
  std::string before;  ///< such as "8 and the default"
};
/// Words the first few changes, with `verb` between each key and its new value.
ChangeWords change_words(const std::vector<SettingChange>& changes, const char* verb);

struct ChangesSinceStart {
  std::string clause;  ///< names the changes with their old and new values
  /// There is one change, and it is also the first difference between the settings in effect.
  bool is_first_difference = false;
};
/// Describes those of `changes`, which led to `now`, that alter what a run learns. Returns nothing
/// if none does.
std::optional<ChangesSinceStart> changes_since_start(Document now,
                                                     std::vector<SettingChange> changes);

}  // namespace hippocrypt::app
