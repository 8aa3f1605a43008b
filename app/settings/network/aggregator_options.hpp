#pragma once
// An aggregator's site file as the options of its process, for the program and for aggregate().

#include <filesystem>
#include <span>
#include <string>

#include "actors/processes/aggregator_process.hpp"
#include "hippocrypt/aggregate.hpp"

namespace hippocrypt::app {

/// Loads the site file and the federation's, and finds the runs that `options` names. The callbacks
/// and the stop flag are left to the caller. Errors: invalid_config, not_found.
Result<actors::AggregatorProcessOptions> aggregator_options(const std::filesystem::path& site_file,
                                                            std::span<const std::string> overrides,
                                                            const AggregateOptions& options);

}  // namespace hippocrypt::app
