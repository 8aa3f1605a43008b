#pragma once
// The flags of every command that asks a model something.

#include "cli/support/app_names.hpp"
#include "cli/support/command_line.hpp"
#include "hippocrypt/model.hpp"

namespace hippocrypt::cli {

inline constexpr const char* model_help =
    "Base model: a folder, a GGUF file, a Hugging Face name or ollama:NAME";

/// --model, --site, --adapter, --backend, --params, --blind-head, --hint-cache, --pad-mib,
/// --threads.
void add_model_flags(CLI::App& command, ModelOptions& flags);

}  // namespace hippocrypt::cli
