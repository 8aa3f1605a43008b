#pragma once
// The adapter that round 1 began with, where --from-adapter has made it another than the settings
// give. The run is judged against it, also after a restart.

#include <filesystem>

#include "federation/common/federation_config.hpp"
#include "model/lora/lora_adapter.hpp"

namespace hippocrypt::federation {

/// Returns its folder, or an empty path if the run keeps none.
std::filesystem::path kept_first_adapter(const std::filesystem::path& run_folder);

/// Errors: io.
Status keep_first_adapter(const FederationConfig& config, const model::LoraAdapter& adapter,
                          const std::filesystem::path& run_folder);
/// Keeps a copy of the adapter in `folder`. Errors: io, those of open_config and load_lora_adapter.
Status copy_first_adapter(const FederationConfig& config, const std::filesystem::path& folder,
                          const std::filesystem::path& run_folder);

}  // namespace hippocrypt::federation
