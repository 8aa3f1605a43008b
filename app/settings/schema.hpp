#pragma once
// The settings as a JSON Schema, with which editors complete and check a TOML file.

#include <nlohmann/json.hpp>
#include <vector>

#include "app/settings/reference.hpp"

namespace hippocrypt::app {

/// Of a file with these sections. Editors take a number that is `inf` for null.
nlohmann::ordered_json schema_of(const std::vector<SectionReference>& sections);

}  // namespace hippocrypt::app
