#pragma once
// Decodes text whose format names its charset, as FHIR attachments, HL7 messages and RTF do.

#include <string>
#include <string_view>

#include "hippocrypt/result.hpp"

namespace hippocrypt::notes {

/// Returns `bytes` as valid UTF-8 without a byte order mark; what has no meaning in the charset
/// becomes U+FFFD. The name is that of IANA, of iconv or of HL7's MSH-18 ("8859/1", "UNICODE
/// UTF-8"), in any case. A byte order mark overrides the name. ISO 8859-1 is read as Windows-1252,
/// as browsers do. With an empty name or ASCII, the bytes are UTF-8 if they can be and otherwise
/// Windows-1252. Errors: unsupported (a charset that this system lacks).
Result<std::string> to_utf8(std::string_view bytes, std::string_view charset_name);

}  // namespace hippocrypt::notes
