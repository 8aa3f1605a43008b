#pragma once
// A party of a real federation from its TOML file, and the federation's file that it names.

#include <filesystem>
#include <optional>
#include <span>
#include <string>

#include "federation/common/run_settings.hpp"
#include "federation/common/site_config.hpp"
#include "hippocrypt/result.hpp"

namespace hippocrypt::app {

class Document;

/// Reads and checks `path`; overrides and relative paths are as in load_config. Files and folders
/// that the party must have by now have to exist, but for a hospital's folder and the aggregator's
/// runs. Errors: invalid_config, one sentence with file and line (or the override), key, value and
/// what is allowed. A hospital needs no notes if `with_note_source` names any hospital.
Result<federation::SiteFile> load_site(const std::filesystem::path& path,
                                       std::span<const std::string> overrides,
                                       std::span<const std::string> with_note_source = {});

/// Whether the file is a party's, not a federation's: it has a [site] section. Errors:
/// invalid_config (no TOML file).
Result<bool> is_site_file(const std::filesystem::path& path);

/// As load_site, for a program that runs only one role. Errors also: invalid_config (another role).
Result<federation::SiteFile> load_site_of(federation::PartyRole role,
                                          const std::filesystem::path& path,
                                          std::span<const std::string> overrides,
                                          std::span<const std::string> with_note_source = {});

/// The federation's file as the party needs it: a hospital's notes and budget come from its own
/// file. Errors: those of load_config, invalid_config (a hospital that the federation does not
/// list). `begun` is that of Elsewhere.
Result<federation::FederationConfig> load_federation_of(
    const federation::SiteFile& site, std::span<const federation::Setting> begun = {});

/// Reads a hospital's file for its blind servers. Errors: those of load_site_of, invalid_config (it
/// names none).
Result<federation::SiteFile> load_site_with_servers(const std::filesystem::path& path);
/// Does so for server.site. Returns nothing if that is not set, or if the backend is local.
Result<std::optional<federation::SiteFile>> load_remote_server(
    const federation::FederationConfig& config);

/// Reads all of a hospital's file but [site] and [tls], whose files may not exist yet. Errors:
/// invalid_config.
Result<federation::HospitalSite> read_hospital_sections(const Document& document);
/// Adds a hospital's notes and limits to the federation's settings. Errors: invalid_config (it is
/// not listed).
Result<federation::FederationConfig> with_own_hospital(federation::FederationConfig config,
                                                       const federation::SiteFile& site);

/// Which of config.hospitals the site is. It must be one.
std::size_t hospital_index(const federation::FederationConfig& config,
                           const federation::SiteFile& site);

}  // namespace hippocrypt::app
