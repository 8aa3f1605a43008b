#pragma once
// The flags of every command that asks a model something.

#include "app/inference/model_flags.hpp"
#include "cli/support/app_names.hpp"
#include "cli/support/command_line.hpp"

namespace hippocrypt::cli {

/// --model, --site, --adapter, --oracle, --params, --blind-head, --hint-cache, --pad-mib,
/// --threads.
void add_model_flags(CLI::App& command, ModelFlags& flags);

}  // namespace hippocrypt::cli
