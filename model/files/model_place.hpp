#pragma once
// What lies where a user says that a model is, looked at before anything is read, so that a wrong
// path gets a sentence about the path.

#include <filesystem>

#include "hippocrypt/result.hpp"

namespace hippocrypt::model {

/// `path` must be a folder with config.json or a GGUF file. Errors, each with the way out:
/// not_found (nothing there, or a folder of another kind), unsupported (a file of another kind, or
/// one file of a model's folder), malformed (those of mistaken_file).
Status check_model_place(const std::filesystem::path& path);

/// Refuses a file where an adapter's folder is expected. Errors: unsupported (names the folder).
Status check_adapter_place(const std::filesystem::path& path);

/// The sentence for a model's folder without safetensors: what it has in their place, if anything.
Error missing_weights(const std::filesystem::path& folder);

}  // namespace hippocrypt::model
