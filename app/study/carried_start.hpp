#pragma once
// A study's public start travels in its invitation, so that nobody copies it by hand. A start that
// has learned from patients never does, because an invitation is not secret.

#include <map>

#include "app/common/scratch_folder.hpp"
#include "federation/common/federation_config.hpp"
#include "hippocrypt/result.hpp"

namespace hippocrypt::app {

/// Holds the files of an adapter in base64, by their names.
using CarriedStart = std::map<std::string, std::string>;

/// A larger start is left out.
inline constexpr std::size_t most_carried_start_bytes = std::size_t{192} << 20;

/// Returns no files unless the run has a public start. Errors: io, those of read_statement.
Result<CarriedStart> carry_start(const federation::FederationConfig& config);

/// Holds a carried start in a scratch folder, because a review must not change the party's own.
struct ReviewedStart {
  std::shared_ptr<ScratchFolder> scratch;
  std::filesystem::path folder;

  /// `name` must be a plain name. Errors: io, malformed.
  static Result<ReviewedStart> unpack(const CarriedStart& files, const std::string& name);
  /// Writes the same files below `starts`, beside any others, and returns their folder. Errors: io.
  Result<std::filesystem::path> keep(const CarriedStart& files,
                                     const std::filesystem::path& starts) const;
};

}  // namespace hippocrypt::app
