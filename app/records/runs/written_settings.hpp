#pragma once
// settings.json: the files and overrides that a run began with, as the user wrote them. The files
// themselves are edited for the next run.

#include <filesystem>
#include <optional>
#include <string>
#include <vector>

#include "app/settings/written_changes.hpp"
#include "federation/common/federation_config.hpp"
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

  /// Reads a federation's file, or else the file of `site` and the one that it names. Errors: those
  /// of read_config_with_factor.
  static Result<WrittenSettings> read(const std::filesystem::path& file,
                                      const std::vector<std::string>& overrides,
                                      const std::optional<federation::SiteFile>& site = {});
  /// Returns nothing for a run that has kept none. Errors: io, malformed, unsupported.
  static Result<std::optional<WrittenSettings>> load(const std::filesystem::path& run_folder);

  /// Errors: io.
  Status save(const std::filesystem::path& run_folder) const;
  /// Returns the federation's file, without deriving any setting. Errors: invalid_config.
  Result<Document> document() const;
  /// Errors: invalid_config (the model or the notes are no longer there).
  Result<federation::FederationConfig> config() const;
  /// Returns what changes_since_start says of the way from `began` to these.
  std::optional<ChangesSinceStart> changes_since(const WrittenSettings& began) const;
};

}  // namespace hippocrypt::app
