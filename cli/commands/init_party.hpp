#pragma once
// The part of `init` that writes, with --role, the file of one party of a real federation.

#include <string>

#include "app/provision/site_text.hpp"
#include "cli/support/app_names.hpp"
#include "cli/support/flags.hpp"
#include "hippocrypt/result.hpp"

namespace hippocrypt::cli {

/// Writes `output`, or NAME-OF-THE-ROLE.toml where that is empty, and says what comes next. What is
/// open is asked. `notes` and `model` as the user gave them; empty: what stands in for them.
/// Errors: invalid_config, io.
Status init_party(PartyFlags flags, std::string output, NotesSource notes,
                  const std::string& model);

/// Adds --role and the flags that need it.
void add_party_flags(CLI::App& command, PartyFlags& flags);

}  // namespace hippocrypt::cli
