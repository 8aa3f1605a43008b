#pragma once
// Internal to cli/console: the files of the page, which are a part of the program.

#include <string_view>

#include "base/net/http/router.hpp"

namespace hippocrypt::cli {

/// The text of a file in page/, by its name without extension.
std::string_view console_asset(std::string_view name);

/// The page itself, its style sheets and scripts.
void add_assets(net::HttpRouter& router);

}  // namespace hippocrypt::cli
