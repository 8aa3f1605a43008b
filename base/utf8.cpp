#include "base/utf8.hpp"

#include <utf8proc.h>

#include <algorithm>
#include <array>
#include <cstdint>

#include "base/ascii_prefix.hpp"
#include "base/characters.hpp"

namespace hippocrypt {
namespace {

constexpr std::size_t longest_utf8_sequence = 4;

/// Returns whether further bytes can complete `start` to one character. Some first bytes allow only
/// low second bytes, and others only high ones.
bool can_be_completed(std::string_view start) {
  return std::ranges::any_of(std::array{'\x80', '\xBF'}, [start](char filler) {
    std::string bytes{start};
    bytes.resize(longest_utf8_sequence, filler);
    return utf8_sequence_size(bytes) > start.size();
  });
}

}  // namespace

std::string utf8_of(char32_t code) {
  const auto point = static_cast<utf8proc_int32_t>(code);
  if (!utf8proc_codepoint_valid(point)) return "\uFFFD";
  std::array<utf8proc_uint8_t, longest_utf8_sequence> bytes{};
  return {bytes.begin(), bytes.begin() + utf8proc_encode_char(point, bytes.data())};
}

std::size_t utf8_sequence_size(std::string_view text) {
  utf8proc_int32_t code = 0;
  const auto* const bytes = reinterpret_cast<const utf8proc_uint8_t*>(text.data());
  const utf8proc_ssize_t size = utf8proc_iterate(bytes, std::ssize(text), &code);
  return size < 0 ? 0 : static_cast<std::size_t>(size);
}

std::size_t ill_formed_utf8_size(std::string_view text) {
  std::size_t size = 1;
  while (size < text.size() && can_be_completed(text.substr(0, size + 1))) ++size;
  return size;
}

std::size_t valid_utf8_prefix(std::string_view text) {
  std::size_t at = 0;
  while (true) {
    at += ascii_prefix(text.substr(at));
    const std::size_t size = utf8_sequence_size(text.substr(at));
    if (size == 0) return at;
    at += size;
  }
}

std::size_t unfinished_utf8_suffix(std::string_view text) {
  if (text.empty()) return 0;
  const std::string_view end =
      text.substr(text.size() - std::min(text.size(), longest_utf8_sequence));
  const std::string_view last = end.substr(character_start(end, end.size() - 1));
  return can_be_completed(last) ? last.size() : 0;
}

Utf8Text replace_invalid_utf8(std::string_view bytes) {
  Utf8Text out;
  out.text.reserve(bytes.size());
  while (!bytes.empty()) {
    const std::size_t valid = valid_utf8_prefix(bytes);
    out.text.append(bytes.substr(0, valid));
    bytes.remove_prefix(valid);
    if (bytes.empty()) break;
    out.text.append("\xEF\xBF\xBD");  // U+FFFD
    ++out.replaced;
    bytes.remove_prefix(ill_formed_utf8_size(bytes));
  }
  return out;
}

std::string shown(std::string_view text, std::size_t most_bytes) {
  std::string out = replace_invalid_utf8(text.substr(0, most_bytes)).text;
  for (std::size_t i = 0; i < out.size(); ++i) {
    const auto byte = static_cast<std::uint8_t>(out[i]);
    const bool is_control = byte < 0x20 || byte == 0x7F;
    // U+0080 to U+009F: some terminals obey these too.
    const bool is_high_control =
        byte == 0xC2 && i + 1 < out.size() && static_cast<std::uint8_t>(out[i + 1]) < 0xA0;
    if (is_high_control) out.erase(i, 1);
    if (is_control || is_high_control) out[i] = '?';
  }
  return out + (text.size() > most_bytes ? "..." : "");
}

std::size_t invalid_utf8_prefix(std::string_view text) {
  std::size_t size = 0;
  while (size < text.size() && utf8_sequence_size(text.substr(size)) == 0) ++size;
  return size;
}

}  // namespace hippocrypt
