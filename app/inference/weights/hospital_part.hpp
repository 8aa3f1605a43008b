#pragma once
// Writes a hospital's part of a model, with its check key and any local layers.

#include <filesystem>
#include <string>
#include <vector>

#include "model/source/open_model.hpp"

namespace hippocrypt::app {

/// Opens a whole model as write_part() needs it. Errors: those of open_hospital_model; unsupported
/// (it is a part already).
Result<model::ModelBundle> open_for_part(const std::string& spec, std::size_t exact_channels,
                                         bool two_trips = false, const WorkObserver& observer = {});

/// Returns the names of the text files. Errors: those of write_hospital_part, draw_check_key and
/// save_home_blocks.
Result<std::vector<std::string>> write_part(const model::ModelBundle& bundle,
                                            const std::filesystem::path& folder,
                                            std::size_t local_layers = 0,
                                            const WorkObserver& observer = {});

}  // namespace hippocrypt::app
