#pragma once
// A federation's configuration from one TOML file. Everything is checked here, before any work.

#include <filesystem>
#include <span>
#include <string>
#include <vector>

#include "federation/common/run_settings.hpp"
#include "federation/common/site_config.hpp"
#include "hippocrypt/result.hpp"

namespace hippocrypt::app {

class Document;

/// What a file need not provide in this process, because it comes from elsewhere.
struct Elsewhere {
  bool all_notes = false;                  ///< they lie at the hospitals of a real federation
  std::vector<std::string> notes_of = {};  ///< hospitals that have a note source
  bool strategy = false;                   ///< its code is needed by the aggregator only
  bool start_adapter = false;              ///< a blind server must not get it
  /// A run has stored these settings, and they replace what is derived today.
  std::span<const federation::Setting> begun = {};
};

/// Reads `path`, lays the overrides over it in their order and checks the whole. An override is
/// "key=value" with a dotted key: "privacy.delta=1e-6", "run.rounds=3", "hospital.0.budget=4" or
/// "hospital.st-anna.budget=4"; its value is TOML, and what is not TOML is taken as a string.
/// Relative paths, in the file and in overrides, start at the file's folder.
/// Errors: invalid_config, one sentence with file and line (or the override), key, value and what
/// is allowed.
Result<federation::FederationConfig> load_config(const std::filesystem::path& path,
                                                 std::span<const std::string> overrides);

/// The same for a file that has been parsed.
Result<federation::FederationConfig> read_config(const Document& document,
                                                 const Elsewhere& elsewhere = {});

/// The same file as a party of a real federation reads it: a hospital's notes lie at the hospital,
/// so that they may be absent and are not looked for. Errors: those of load_config; invalid_config
/// (a [[group]]: only a simulation deals notes). A party that does not aggregate accepts any name
/// for the strategy; the aggregator checks it, and that all parties have the same.
Result<federation::FederationConfig> load_federation(
    const std::filesystem::path& path,
    federation::PartyRole role = federation::PartyRole::aggregator);
/// Does the same for a file that has been parsed.
Result<federation::FederationConfig> read_federation(
    const Document& document, federation::PartyRole role,
    std::span<const federation::Setting> begun = {});

}  // namespace hippocrypt::app
