#pragma once
// The character encodings in which hospitals' systems write text.

#include <cstddef>
#include <cstdint>
#include <memory>
#include <string>
#include <string_view>

#include "hippocrypt/result.hpp"

namespace hippocrypt::notes {

enum class Encoding : std::uint8_t { utf8, utf16_le, utf16_be, windows_1252 };

/// "UTF-8", "UTF-16" or "Windows-1252".
std::string_view to_string(Encoding encoding);

/// UTF-16 by its byte order mark, or by the zero bytes of its Latin letters; otherwise utf8.
Encoding encoding_of_start(std::string_view bytes);

/// Tells UTF-8 from Windows-1252 by all bytes of a text, which come in pieces.
class EncodingGuess {
 public:
  void add(std::string_view bytes);
  /// windows_1252 only where that is plain: bytes that are not UTF-8 stand alone, as accents and
  /// quotation marks do between Latin letters, and next to none form UTF-8 characters.
  Encoding result();

 private:
  void add_high(std::uint8_t byte);
  /// A run of bytes that are not UTF-8 ends before `next`.
  void end_run(char next);

  std::size_t characters_ = 0;  // that are UTF-8 and not ASCII
  std::size_t following_ = 0;   // bytes that the character under way still needs
  std::size_t run_ = 0;         // bytes in a row that are not UTF-8
  char before_run_ = ' ';
  bool has_symbol_ = false;     // among them one that would be a symbol in Windows-1252
  std::size_t accents_ = 0;     // runs that make sense in Windows-1252
  std::size_t foreign_ = 0;     // runs that do not, and come from another code page
  bool has_undefined_ = false;  // a byte that means nothing in Windows-1252
};

using Iconv = std::unique_ptr<void, int (*)(void*)>;
/// Returns a converter to UTF-8, or null if the C library lacks the charset.
Iconv open_iconv(const char* charset);

/// Turns text into UTF-8, with iconv. Bytes without a meaning become 0xFF, which
/// replace_invalid_utf8 replaces and counts.
class Decoder {
 public:
  /// Errors: unsupported (the C library lacks the encoding).
  static Result<Decoder> create(Encoding from);

  /// Appends the text of `bytes` to `out`; the start of a character waits for the next call.
  void add(std::string_view bytes, std::string& out);
  /// The bytes end here.
  void finish(std::string& out);

 private:
  Decoder(Iconv state, std::size_t unit) : state_{std::move(state)}, unit_{unit} {}
  Iconv state_;
  std::size_t unit_;  // bytes that are skipped where nothing can be read
  std::string waiting_;
};

}  // namespace hippocrypt::notes
