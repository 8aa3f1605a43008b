#pragma once
// settings.json: the files and overrides that a run began with, as the user wrote them, and what
// was derived from them. The files themselves are edited for the next run.

#include <filesystem>
#include <optional>
#include <string>
#include <vector>

#include "app/settings/written_changes.hpp"
#include "federation/common/run_settings.hpp"
#include "federation/common/site_config.hpp"
#include "hippocrypt/result.hpp"

namespace hippocrypt::app {

struct WrittenFile {
  std::filesystem::path path;  ///< absolute
  std::string text;
  std::vector<std::string> overrides;
};

struct WrittenSettings {
  WrittenFile federation;
  std::optional<WrittenFile> site;  ///< of a hospital that joins
  bool has_note_sources = false;    ///< The files then do not say where all notes are.
  /// These are the federation::agreed_settings of a loaded run. Release 0.6.0 kept none.
  std::vector<federation::Setting> derived = {};

  /// Reads a federation's file, or else the file of `site` and the one that it names. Errors: those
  /// of read_config_with_factor.
  static Result<WrittenSettings> read(const std::filesystem::path& file,
                                      const std::vector<std::string>& overrides,
                                      const std::optional<federation::SiteFile>& site = {});
  /// Returns nothing for a run that has kept none. Errors: io, malformed, unsupported.
  static Result<std::optional<WrittenSettings>> load(const std::filesystem::path& run_folder);

  /// Also stores the settings of `config`, which were derived from these files. Errors: io.
  Status save(const std::filesystem::path& run_folder,
              const federation::FederationConfig& config) const;
  /// Returns the federation's file without retired settings, and derives nothing. Errors:
  /// invalid_config.
  Result<Document> document() const;
  /// Derives what `begun` does not give. Errors: invalid_config (the model or the notes are no
  /// longer there).
  Result<federation::FederationConfig> config(
      std::span<const federation::Setting> begun = {}) const;
  /// Returns what changes_since_start says of the way from `began` to these.
  std::optional<ChangesSinceStart> changes_since(const WrittenSettings& began) const;
};

}  // namespace hippocrypt::app
