#pragma once
// The flags of every command that asks a model something.

#include <string>
#include <vector>

#include "cli/support/app_names.hpp"
#include "cli/support/command_line.hpp"
#include "hippocrypt/model.hpp"

namespace hippocrypt::cli {

inline constexpr const char* model_help =
    "Base model: a folder, a GGUF file, a Hugging Face name or ollama:NAME";
inline constexpr const char* base_model_help =
    "Base model: a folder, a GGUF file, a Hugging Face name or ollama:NAME; default: the adapter's";
inline constexpr const char* adapter_help =
    "Folder of a LoRA adapter, or a run's name or checkpoint";

/// --model, --site, --adapter, --run, --backend, --params, --hint-cache, --pad-mib,
/// --threads. None is required: opening the model finds the base model of a run or an adapter.
void add_model_flags(CLI::App& command, ModelOptions& flags);

CLI::Option* add_precision(CLI::App& command, std::string& precision);

/// Returns the adapter and the base model that a parsed command reads for --run or --adapter.
std::vector<std::string> implied_model_inputs(const CLI::App& command);

}  // namespace hippocrypt::cli
