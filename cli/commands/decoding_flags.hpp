#pragma once
// The flags that change how a model decodes, for every command that writes answers.

#include "cli/support/flags.hpp"
#include "task/prediction.hpp"

namespace hippocrypt::cli {

/// Adds a flag for each decoding setting, and --greedy.
void add_decoding_flags(CLI::App& command, DecodingChanges& changes);

/// Adds those, --seed and --schema. The pipeline reads the schema's file.
void add_writing_flags(CLI::App& command, task::Request& request);

}  // namespace hippocrypt::cli
