#pragma once
// Encodes and decodes base64 (RFC 4648).

#include <optional>
#include <string>
#include <string_view>

namespace hippocrypt {

/// Decodes base64 of either alphabet, with any white space and padding. Empty if it is none.
std::optional<std::string> decode_base64(std::string_view text);

/// Encodes with the alphabet for URLs, and without padding.
std::string encode_base64_url(std::string_view bytes);

}  // namespace hippocrypt
