#pragma once
// Puts an adapter's decoding into the generation_config.json of its merged model.

#include <filesystem>

#include "task/config/exported_prompt.hpp"
#include "task/config/task_config.hpp"

namespace hippocrypt::app {

inline constexpr const char* generation_config_file = "generation_config.json";

/// Of the base model's settings, it keeps only the IDs of BOS and padding. Errors: io, malformed.
Status write_generation_config(const task::TaskConfig& task, const task::ExportedPrompt& prompt,
                               const std::filesystem::path& folder);

}  // namespace hippocrypt::app
