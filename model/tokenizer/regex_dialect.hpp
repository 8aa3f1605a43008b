#pragma once
// Tokenizer files hold regular expressions for Oniguruma, and we run them with PCRE2.

#include <string>
#include <string_view>

#include "hippocrypt/result.hpp"

namespace hippocrypt::model {

/// Returns the expression that matches the same in PCRE2. Errors: unsupported (a construct that the
/// two libraries read differently, which is the error's whole detail).
Result<std::string> pcre2_expression(std::string_view published);

}  // namespace hippocrypt::model
