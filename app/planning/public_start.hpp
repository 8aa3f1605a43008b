#pragma once
// The run that learns adapter.public_pairs without noise, before a run that starts from its
// adapter. Its name ends in a hash of the model, the settings and the pairs, so it serves every
// later run that has the same.

#include <filesystem>
#include <string>

#include "app/settings/document.hpp"
#include "federation/common/federation_config.hpp"

namespace hippocrypt::app {

struct PublicStart {
  std::filesystem::path folder;  ///< of its run, which may not have begun
  bool is_trained = false;       ///< The members below are then empty.
  std::string settings = {};     ///< is the text of its configuration
  std::size_t pairs = 0;         ///< counts those that are not held out

  /// `config` was read from `document`, and awaits a start. Errors: invalid_config (the task, or
  /// the table of pairs).
  static Result<PublicStart> of(const Document& document,
                                const federation::FederationConfig& config,
                                const std::filesystem::path& runs);

  std::filesystem::path settings_file() const { return folder.string() + ".toml"; }
  /// Errors: those of read_config.
  Result<federation::FederationConfig> config() const;
};

/// Returns the keys of [task] that make a decoder's prompts and answers, with the values that
/// `task` has, whether its file gave them or not.
toml::table prompt_settings(const task::TaskConfig& task);

}  // namespace hippocrypt::app
