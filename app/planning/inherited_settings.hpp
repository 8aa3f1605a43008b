#pragma once
// Which settings a run takes from the run that it continues. It takes all, apart from those that
// this file's table names, so a new setting is inherited without a change here.

#include <cstdint>
#include <filesystem>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "app/settings/document.hpp"
#include "app/settings/shared_settings.hpp"
#include "federation/common/federation_config.hpp"
#include "hippocrypt/notice.hpp"

namespace hippocrypt::app {

/// Settings that suit one kind of run, such as a learning rate, do not suit another.
enum class PrivacyKind : std::uint8_t { account, practice, internal, other };

PrivacyKind privacy_kind_of(const federation::PrivacyConfig& privacy);

/// Says how a run relates to the one that it continues.
struct Continuation {
  bool is_same_kind = true;      ///< Both have one PrivacyKind, and a hospital in common.
  bool has_same_parties = true;  ///< They also have as many hospitals, all in one process.
};

/// `key` is SECTION.KEY, and for all hospitals "hospital.KEY".
bool is_inherited(std::string_view key, const Continuation& continuation);

/// Maps each key to its value in TOML. Those of a hospital are "hospital.NAME.KEY".
using SettingTexts = std::map<std::string, std::string>;

/// Returns the file's settings that are inherited, with absolute paths and without [task].
SettingTexts inheritable_settings(const Document& file, const Continuation& continuation);

/// Returns the task's inherited settings that differ. Their values are those in effect.
std::vector<SettingChange> task_changes(const task::TaskConfig& of_start,
                                        const task::TaskConfig& task);

/// Holds what the folder of a run says about how it was made.
struct StartSettings {
  Document file;
  PrivacyKind kind = PrivacyKind::other;
  std::vector<std::string> hospitals = {};  ///< whose notes were on this machine
  bool has_joined = false;

  /// Returns nothing for an adapter without its run, and for a run that has kept no settings.
  static std::optional<StartSettings> of_run(const std::filesystem::path& run_folder);
  /// `names` may be empty if the hospitals are not named yet.
  Continuation continued_by(PrivacyKind next, std::size_t hospital_count,
                            const std::vector<std::string>& names) const;
};

/// Says which inherited settings the file changes, and warns if the notes are less protected.
std::vector<Notice> changes_from_start(const Document& file,
                                       const federation::FederationConfig& config);

}  // namespace hippocrypt::app
