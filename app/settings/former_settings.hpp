#pragma once
// Deals with what only the files of earlier releases say, so that no other code knows of it.

#include "app/settings/document.hpp"
#include "federation/common/federation_config.hpp"
#include "federation/common/retired_settings.hpp"

namespace hippocrypt::app {

bool is_retired_in(const Document& file, const federation::RetiredSetting& row);

/// Errors: invalid_config (the file has a retired setting).
Status check_no_retired_settings(const Document& file);

/// Turns an earlier number of training.recipe into today's recipe, and warns where that may derive
/// other settings. The numbers that users chose for a plain classifier or for LoRA still give
/// those.
void convert_former_recipe(const Document& file, federation::FederationConfig& config);

}  // namespace hippocrypt::app
