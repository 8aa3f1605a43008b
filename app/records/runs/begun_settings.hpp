#pragma once
// A run keeps the settings that it began with, whatever the recipe would derive from its file
// today.

#include <filesystem>
#include <vector>

#include "app/settings/document.hpp"
#include "federation/common/run_settings.hpp"
#include "federation/common/site_config.hpp"

namespace hippocrypt::app {

/// Returns what a hospital's run or a simulation has stored of its settings, or nothing.
std::vector<federation::Setting> begun_settings(const std::filesystem::path& run_folder);

/// Returns them only if `file` still says what the run's file said. A changed file is derived anew,
/// so that the run refuses the change and does not pass over it.
std::vector<federation::Setting> begun_settings(const std::filesystem::path& run_folder,
                                                const Document& file);

/// Returns those of a hospital's newest run in `runs` that is `named`, or that the study's `file`
/// names. A finished run counts too, because the hospital's consent covers these settings.
std::vector<federation::Setting> begun_study_settings(const Document& file,
                                                      const std::filesystem::path& runs,
                                                      const std::string& named = "");

/// Returns load_federation_of, for a hospital with those settings.
Result<federation::FederationConfig> config_of_site(const federation::SiteFile& site,
                                                    const std::string& named = "");

}  // namespace hippocrypt::app
