#pragma once
// Text as it stands in a URL.

#include <string>
#include <string_view>

#include "hippocrypt/result.hpp"

namespace hippocrypt {

/// %41 becomes "A". Errors: malformed (a percent sign without two hexadecimal digits, a zero byte).
Result<std::string> percent_decoded(std::string_view text);

}  // namespace hippocrypt
