#pragma once
// Internal to cli/console: gives the pages every epsilon and claim as text, so that no script
// rounds or words one.

#include "cli/console/json_fields.hpp"

namespace hippocrypt::cli {

/// Adds KEY_text beside every number whose KEY is "epsilon" or ends in "_epsilon".
Json with_epsilon_texts(Json value);

/// Says what the result of `plan --json` means for a unit at the hospital that spends the most.
std::string planned_claim(const Json& plan, std::string_view unit);

}  // namespace hippocrypt::cli
