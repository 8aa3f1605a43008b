#pragma once
// A federation's settings as they travel between parties. They name no path: where a party keeps
// its model, notes, caches and above all its privacy account is never another party's choice.

#include <string>
#include <string_view>
#include <vector>

#include "app/settings/document.hpp"

namespace hippocrypt::app {

/// Returns the text of a TOML file, with numbers in their shortest form.
std::string toml_file_text(const toml::table& file);

/// Writes the file, unless it has these values already. What it replaces stays in PATH.previous.
/// Errors: io.
Status save_toml(const std::filesystem::path& path, const toml::table& file);

std::vector<std::string> listed_hospitals(const toml::table& file);

/// Returns the last part of a path; for a run's adapter, that is the run.
std::string last_name_of(std::filesystem::path path);

/// Returns a model or a path so that it means the same from any folder.
std::string absolute_model(const std::string& spec);

/// Returns a federation's file without its paths. The model and adapter.start keep a name.
toml::table shared_settings(toml::table file);

/// Parses what another party has sent. Errors: malformed (not TOML, or with a path),
/// limit_exceeded.
Result<toml::table> parse_shared_settings(std::string_view text);

/// Copies the paths of a party's own file into `shared`, but for the model and adapter.start.
void keep_own_paths(const toml::table& own, toml::table& shared);

struct SettingChange {
  std::string key;
  std::string before, after;  ///< as TOML; empty where the key is not set

  /// Returns whether the key can change what a hospital spends or who learns something.
  bool concerns_privacy() const;
};

/// Returns every key that differs, in the order of the keys.
std::vector<SettingChange> changed_settings(const toml::table& before, const toml::table& after);

/// Returns whether `name` means the same model on every machine.
bool is_global_model_name(const std::string& name);

}  // namespace hippocrypt::app
