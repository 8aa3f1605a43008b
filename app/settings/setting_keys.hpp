#pragma once
// One setting by its dotted key, in a run's file or a site file: what Config::set and get need.

#include <string>
#include <string_view>

#include "app/settings/document.hpp"
#include "federation/common/settings/row.hpp"

namespace hippocrypt::app {

using federation::settings::toml_string;

/// Returns the value of an override that sets `key` to `text`: quoted where the setting holds text
/// and `text` would otherwise be read as TOML, such as a run that is named 2024.
std::string override_value(const Document& document, std::string_view key, std::string_view text);

/// Checks that `key` is a setting, and that its value in `document` is allowed by itself. Errors:
/// invalid_config, with a suggestion for an unknown key.
Status check_setting(const Document& document, std::string_view key);

/// Returns the value of `key` that a run would use. Errors: invalid_config.
Result<std::string> setting_value(const Document& document, std::string_view key);

}  // namespace hippocrypt::app
