#pragma once
// From the public Config and note sources to the checked configuration that the engine runs.

#include <map>
#include <memory>
#include <string>
#include <vector>

#include "federation/client/data/run_notes.hpp"
#include "federation/common/site_config.hpp"
#include "hippocrypt/config.hpp"
#include "hippocrypt/note_source.hpp"

namespace hippocrypt::app {

/// By hospital, as in RunOptions.
using NoteSources = std::map<std::string, std::shared_ptr<hippocrypt::NoteSource>>;

/// Returns the names of the hospitals that have a source.
std::vector<std::string> hospitals_of(const NoteSources& sources);

struct ResolvedRun {
  federation::FederationConfig config;
  federation::NoteSupply notes;              ///< of the note sources
  std::optional<federation::SiteFile> site;  ///< of a hospital of a real federation
};

/// Loads and checks a run's file, then reads every source once, as the run in the folder `resumed`
/// did. Errors: those of load_config, of the sources and of read_notes; invalid_config (a source
/// for no hospital of the file; a ledger home that is not named).
Result<ResolvedRun> resolve_config(const Config& config, const NoteSources& sources = {},
                                   const std::filesystem::path& resumed = {});

/// Does the same for a hospital's site file. With `joined`, which is the run that the user
/// has named or empty, a planned count comes first. Errors also: those of load_site_of and
/// load_federation_of.
Result<ResolvedRun> resolve_site(const Config& config, const NoteSources& sources = {},
                                 const std::optional<std::string>& joined = {});

}  // namespace hippocrypt::app
