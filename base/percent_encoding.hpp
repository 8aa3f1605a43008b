#pragma once
// Text as it stands in a URL.

#include <string>
#include <string_view>

#include "hippocrypt/result.hpp"

namespace hippocrypt {

enum class StrayPercent : bool { refuse, keep };

/// %41 becomes "A". Errors, only with `refuse`: malformed (a percent sign without two hexadecimal
/// digits, a zero byte).
Result<std::string> percent_decoded(std::string_view text,
                                    StrayPercent stray = StrayPercent::refuse);

}  // namespace hippocrypt
