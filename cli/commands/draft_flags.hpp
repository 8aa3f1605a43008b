#pragma once
// Connects the drafting of a configuration to the command line, for `init` and `study`.

#include <initializer_list>
#include <string>
#include <string_view>

#include "app/drafting/dialogue.hpp"
#include "app/drafting/draft_options.hpp"
#include "cli/support/app_names.hpp"
#include "cli/support/flags.hpp"

namespace hippocrypt::cli {

/// Adds a flag for each of the options' rows, or for those with the given `keys`.
void add_draft_flags(CLI::App& command, DraftOptions& options,
                     std::initializer_list<std::string_view> keys = {});

/// An answer without the blanks around it. Errors: invalid_config (there is nobody to ask).
Result<std::string> ask(const Question& question);

/// Returns the dialogue of this process's standard input and output.
Dialogue terminal_dialogue();

}  // namespace hippocrypt::cli
