#pragma once
// Turns bytes in a known encoding into UTF-8, with iconv. text_file.hpp says which one a file has.

#include <memory>
#include <string>
#include <string_view>

#include "hippocrypt/result.hpp"
#include "task/notes/read_options.hpp"

namespace hippocrypt::notes {

/// Says how to read text that is not UTF-8 and declares no encoding.
struct Decoding {
  std::string encoding = {};  ///< as the user names it
  bool is_lenient = false;    ///< Nothing is refused, and what cannot be read becomes U+FFFD.
};

/// Earlier releases took text that was not UTF-8 for Windows-1252, and refused none.
inline Decoding decoding_of(const ReadOptions& options) {
  if (options.is_of_earlier_run && options.encoding.empty()) return {"windows-1252", true};
  return {options.encoding, options.is_of_earlier_run};
}

/// Takes a name of IANA, of iconv or of HL7's MSH-18, in any case. Returns "" for ASCII.
std::string iconv_name_of(std::string_view name);

/// Returns the encoding that a byte order mark at the start of `bytes` declares, or "".
std::string_view marked_encoding(std::string_view bytes);

class Decoder {
 public:
  /// An empty name means UTF-8. Errors: unsupported (this system knows no such encoding).
  static Result<Decoder> create(std::string_view encoding);

  /// Returns the whole characters of the next bytes, without a byte order mark. What has no meaning
  /// in the encoding comes out as invalid UTF-8. After the last bytes, another text may begin.
  std::string decode(std::string_view bytes, bool are_last);

 private:
  std::string convert(bool are_last);

  std::shared_ptr<void> iconv_;  // null for UTF-8
  std::size_t unit_ = 1;         // bytes that are skipped where nothing can be read
  std::string waiting_;
  bool is_at_start_ = true;
};

/// Does the same for a whole text, whose byte order mark overrides `encoding`.
Result<std::string> decode_bytes(std::string_view bytes, std::string_view encoding);
/// Also replaces what has no meaning by U+FFFD.
Result<std::string> to_utf8(std::string_view bytes, std::string_view encoding);

/// Returns whether an encoding writes letters and line ends as ASCII does, unlike UTF-16 or EBCDIC.
bool extends_ascii(std::string_view encoding);

}  // namespace hippocrypt::notes
