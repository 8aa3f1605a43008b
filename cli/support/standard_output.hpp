#pragma once
// `--output -` is standard output, for the options that allow it.

#include <CLI/CLI.hpp>
#include <cstdint>

namespace hippocrypt::cli {

/// Says who keeps a command's messages out of the file that it writes to standard output.
enum class Messages : std::uint8_t { go_to_standard_error, are_kept_apart_by_command };

/// Lets an --output take "-". Others refuse it, because they name a folder or are read again.
void allow_standard_output(CLI::Option* output, Messages messages = Messages::go_to_standard_error);

/// Throws CLI::ValidationError, as parsing does, if the chosen command got a "-" that it refuses.
void check_standard_output(const CLI::App& program);

}  // namespace hippocrypt::cli
