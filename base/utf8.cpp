#include "base/utf8.hpp"

#include <algorithm>
#include <cstdint>
#include <cstring>

namespace hippocrypt {
namespace {

bool in(std::uint8_t byte, std::uint8_t low, std::uint8_t high) {
  return byte >= low && byte <= high;
}

/// Of a sequence that begins with `first`; 0: none does.
std::size_t length_after(std::uint8_t first) {
  if (first < 0x80) return 1;
  if (in(first, 0xC2, 0xDF)) return 2;
  if (in(first, 0xE0, 0xEF)) return 3;
  return in(first, 0xF0, 0xF4) ? 4 : 0;
}

/// The range of the second byte depends on the first: it excludes overlong forms (E0, F0),
/// surrogates (ED) and what lies above U+10FFFF (F4).
bool second_byte_fits(std::uint8_t first, std::uint8_t second) {
  if (first == 0xE0) return in(second, 0xA0, 0xBF);
  if (first == 0xED) return in(second, 0x80, 0x9F);
  if (first == 0xF0) return in(second, 0x90, 0xBF);
  if (first == 0xF4) return in(second, 0x80, 0x8F);
  return in(second, 0x80, 0xBF);
}

struct Part {
  std::size_t size;    ///< bytes of the sequence that are there
  std::size_t length;  ///< of the whole sequence; 0: none begins here
};

Part part_at_start(std::string_view text) {
  const auto byte = [&text](std::size_t i) { return static_cast<std::uint8_t>(text[i]); };
  const std::size_t length = length_after(byte(0));
  const std::size_t most = std::min(length, text.size());
  std::size_t size = std::min<std::size_t>(most, 1);
  if (most > 1 && second_byte_fits(byte(0), byte(1))) size = 2;
  while (size > 1 && size < most && in(byte(size), 0x80, 0xBF)) ++size;
  return {size, length};
}

}  // namespace

std::size_t utf8_sequence_size(std::string_view text) {
  if (text.empty()) return 0;
  const Part part = part_at_start(text);
  return part.size == part.length ? part.size : 0;
}

std::size_t ill_formed_utf8_size(std::string_view text) {
  return std::max<std::size_t>(1, part_at_start(text).size);
}

std::size_t valid_utf8_prefix(std::string_view text) {
  constexpr std::uint64_t high_bits = 0x8080808080808080u;
  std::size_t at = 0;
  while (at < text.size()) {
    std::uint64_t block = high_bits;
    if (text.size() - at >= sizeof block) std::memcpy(&block, text.data() + at, sizeof block);
    if ((block & high_bits) == 0) {
      at += sizeof block;
      continue;
    }
    const std::size_t size = utf8_sequence_size(text.substr(at));
    if (size == 0) break;
    at += size;
  }
  return at;
}

std::size_t unfinished_utf8_suffix(std::string_view text) {
  for (std::size_t size = 1; size <= 3 && size <= text.size(); ++size) {
    const std::string_view suffix = text.substr(text.size() - size);
    if (in(static_cast<std::uint8_t>(suffix[0]), 0x80, 0xBF)) continue;  // look further back
    const Part part = part_at_start(suffix);
    return part.length > size && part.size == size ? size : 0;
  }
  return 0;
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
