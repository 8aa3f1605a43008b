#pragma once
// What a client part must hold for a study.

#include <cstddef>
#include <filesystem>
#include <string>

#include "federation/common/federation_config.hpp"

namespace hippocrypt::app {

struct PartContents {
  std::size_t exact_channels = federation::EncryptionConfig{}.exact_channels;
  std::size_t local_layers = 0;
  bool two_trips = false;
};

/// Reads an invitation or a federation's TOML file, with `model` as the base model. Errors: those
/// of read_study_file and read_federation; invalid_config (the study has no blind server).
Result<PartContents> part_for_study(const std::filesystem::path& file, const std::string& model);

}  // namespace hippocrypt::app
