#pragma once
// Sets encryption.server_blocks where encryption.oracle is "auto", once for a run.

#include <atomic>
#include <filesystem>
#include <optional>
#include <string>

#include "federation/common/site_config.hpp"
#include "federation/plan/placement.hpp"

namespace hippocrypt::app {

/// The blocks for which this machine lacks the weights or the memory.
std::uint32_t least_server_blocks(const federation::FederationConfig& config,
                                  const model::ModelConfig& shape,
                                  const federation::SiteFile* site);

struct Survey {
  federation::Circumstances circumstances;
  std::string against_server;  ///< why no timing can speak for the server, if so
  std::string server_failure;  ///< why the site's server could not be measured, if so
};

/// For the choice alone, nothing is timed where Survey::against_server settles it.
enum class SurveyFor : std::uint8_t { choice, table };

/// Measures this machine and, with "auto", the line and the server of `site`. Without a site the
/// server is in this process. Errors: those of measure_speeds, cancelled.
Result<Survey> survey(const federation::FederationConfig& config, const model::ModelConfig& shape,
                      const federation::SiteFile* site, const std::atomic<bool>* stop,
                      SurveyFor purpose);

/// Returns the layers that "auto" gives the server. One that shares the processor or could not be
/// measured gets as few as possible.
std::uint32_t chosen_blocks(const federation::FederationConfig& config,
                            const model::ModelConfig& shape, const Survey& found);

/// Takes the choice of the run that is continued, or else makes it. Returns a line for people,
/// which is empty if the oracle is not "auto". Errors: those of open_config, restore_placement and
/// survey.
Result<std::string> place_blocks(federation::FederationConfig& config,
                                 const std::optional<std::filesystem::path>& continued_run,
                                 const federation::SiteFile* site = nullptr,
                                 const std::atomic<bool>* stop = nullptr);

/// Writes the choice to placement.json; other oracles write nothing. Errors: io.
Status keep_placement(const federation::EncryptionConfig& encryption,
                      const std::filesystem::path& run_folder);

/// Reads it if the choice is open and the file is there. Errors: malformed, unsupported, io.
Status restore_placement(federation::EncryptionConfig& encryption,
                         const std::filesystem::path& run_folder);

/// "all layers locally", "22 of 30 layers on the blind server".
std::string split_text(std::size_t server_blocks, std::size_t blocks);

/// Refuses a run with a blind server that the memory or the disk cannot hold. The server is in this
/// process unless it `is_remote`. Errors: limit_exceeded.
Status check_room_for_server(const federation::FederationConfig& config, bool is_remote);

}  // namespace hippocrypt::app
