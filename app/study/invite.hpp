#pragma once
// The coordinator creates a study, changes its settings, and writes its invitation.

#include <optional>

#include "app/drafting/dialogue.hpp"
#include "app/drafting/draft_options.hpp"
#include "app/settings/shared_settings.hpp"
#include "app/study/study_files.hpp"
#include "federation/common/federation_config.hpp"
#include "hippocrypt/notice.hpp"
#include "privacy/statement/statement.hpp"

namespace hippocrypt::app {

struct CoordinatorFolder {
  std::filesystem::path root;
  std::filesystem::path moved_authority = {};  ///< empty: the authority is in `root`

  std::filesystem::path authority() const {
    return moved_authority.empty() ? root / "authority" : moved_authority;
  }
  std::filesystem::path aggregator() const { return root / "aggregator"; }
  std::filesystem::path site_file() const { return aggregator() / "aggregator.toml"; }
  /// Returns the newest invitation. Errors: invalid_config (no study or no authority is here),
  /// those of read_study_file and check_same_authority.
  Result<Invitation> invitation() const;
};

struct NewStudy : DraftOptions {
  NewStudy() { is_study = true; }

  std::string name;
  std::string aggregator, server;  ///< HOST or HOST:PORT; there may be no blind server
  unsigned days = 1825;            ///< of the authority
};

/// Is the adapter that the aggregator may start the study's run from.
struct StudyStart {
  std::string name = {};  ///< empty: there is none
  privacy::ModelHistory history = {};
};

struct Invited {
  std::filesystem::path invitation;
  std::string fingerprint;  ///< of the authority
  federation::FederationConfig config;
  std::vector<SettingChange> changes = {};  ///< since the invitation before
  StudyStart start = {};

  /// Returns the statement that the run's model will get. Only a model that a hospital itself uses,
  /// or a weakness of its account, can add to it.
  privacy::Statement model_statement() const;
};

struct StudyChange {
  std::vector<std::string> overrides = {};
  std::vector<std::string> hospitals = {};  ///< empty: those of before
  std::string from_adapter = {};            ///< as choose_start takes it
};

/// Checks everything before it writes anything, and trains a public start before the study exists.
/// Errors: invalid_config, io, those of draft_config, check_run_fits_limits and train_start.
Result<Invited> create_study(const CoordinatorFolder& folder, NewStudy study, WallTime now,
                             const Dialogue& user);

/// Applies the change, and writes a new invitation.
/// Errors: those of create_study, invalid_config (the run has begun with other settings).
Result<Invited> update_study(const CoordinatorFolder& folder, const StudyChange& change,
                             WallTime now);

/// With shared noise, and once all hospitals are approved, writes an invitation that has their keys
/// and the present revocations. Errors: those of update_study.
Result<std::optional<Invited>> publish_roster(const CoordinatorFolder& folder, WallTime now);

/// Returns whether a federation's file asks for shared noise.
bool asks_for_shared_noise(const toml::table& settings);

/// Returns the settings, once addresses and names are usable. Errors: invalid_config, those of
/// parse_shared_settings.
Result<toml::table> invited_settings(const Invitation& invitation);

/// Hashes the model's frozen matrices and its head. Errors: those of the model's files.
Result<std::string> study_model_fingerprint(const federation::FederationConfig& config);

}  // namespace hippocrypt::app
