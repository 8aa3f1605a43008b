#pragma once
// Recognises a run that would spend a real privacy budget on one of the shipped toy models.

#include <cstddef>
#include <string>

#include "federation/common/federation_config.hpp"

namespace hippocrypt::app {

/// Returns a sentence if the run charges the account of `hospital`, its model ships with the
/// program and its notes do not. Otherwise the result is empty. Files are compared by content, so
/// copies count as shipped.
std::string toy_model_warning(const federation::FederationConfig& config, std::size_t hospital);

/// Returns whether `model` is the shipped model that was pretrained to write facts as JSON.
bool is_toy_extractor(const std::filesystem::path& model);

}  // namespace hippocrypt::app
