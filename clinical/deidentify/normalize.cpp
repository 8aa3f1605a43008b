#include "clinical/deidentify/normalize.hpp"

#include <utf8proc.h>

#include <array>
#include <limits>
#include <utility>

#include "base/characters.hpp"
#include "base/word_boundary.hpp"
#include "hippocrypt/check.hpp"

namespace hippocrypt::privacy {
namespace {

/// Characters that no decomposition makes ASCII, and what they become.
constexpr std::pair<std::u32string_view, std::string_view> ascii_forms[] = {
    {U"\u2018\u2019\u201A\u201B\u2032\u02BC\u00B4", "'"},
    {U"\u201C\u201D\u201E\u2033\u00AB\u00BB", "\""},
    {U"\u2212\u2043", "-"},
    {U"\u00D8", "O"},
    {U"\u00F8", "o"},
    {U"\u0141", "L"},
    {U"\u0142", "l"},
    {U"\u0110\u00D0", "D"},
    {U"\u0111\u00F0", "d"},
    {U"\u0131", "i"},
    {U"\u00DF", "ss"},
    {U"\u00C6", "AE"},
    {U"\u00E6", "ae"}};

void append(NormalizedText& out, char c, std::size_t at) {
  out.text += c;
  out.source.push_back(static_cast<std::uint32_t>(at));
}

void append_code_point(NormalizedText& out, std::int32_t code, std::size_t at) {
  if (code < 0x80) return append(out, static_cast<char>(code), at);
  for (const auto& [codes, ascii] : ascii_forms) {
    if (codes.find(static_cast<char32_t>(code)) == std::u32string_view::npos) continue;
    for (const char c : ascii) append(out, c, at);
    return;
  }
  switch (static_cast<int>(utf8proc_category(code))) {
    case UTF8PROC_CATEGORY_PD:
      return append(out, '-', at);
    case UTF8PROC_CATEGORY_ZS:
      return append(out, ' ', at);
    case UTF8PROC_CATEGORY_ZL:
    case UTF8PROC_CATEGORY_ZP:
      return append(out, '\n', at);
    case UTF8PROC_CATEGORY_CF:
    case UTF8PROC_CATEGORY_MN:
      return;
    case UTF8PROC_CATEGORY_ND: {
      // Decimal digits come in runs of ten, from a multiple of 16 or 6 above one.
      const int low = code % 16;
      const bool from_zero = utf8proc_category(code - low) == UTF8PROC_CATEGORY_ND;
      return append(out, static_cast<char>('0' + (from_zero ? low : low - 6)), at);
    }
    default:
      break;
  }
  for (const char c : utf8_of(static_cast<char32_t>(code))) append(out, c, at);
}

}  // namespace

NormalizedText normalize(std::string_view original) {
  HIPPOCRYPT_CHECK(original.size() < std::numeric_limits<std::uint32_t>::max());
  NormalizedText out;
  out.text.reserve(original.size());
  out.source.reserve(original.size() + 1);
  std::size_t at = 0;
  while (at < original.size()) {
    const auto byte = static_cast<unsigned char>(original[at]);
    if (byte < 0x80) {
      // CR LF is a line end, and so is the CR of HL7.
      const bool before_lf = at + 1 < original.size() && original[at + 1] == '\n';
      append_code_point(out, byte != '\r' ? byte : before_lf ? ' ' : '\n', at);
      ++at;
      continue;
    }
    std::int32_t code = -1;
    const auto* bytes = reinterpret_cast<const utf8proc_uint8_t*>(original.data()) + at;
    const auto size =
        utf8proc_iterate(bytes, static_cast<utf8proc_ssize_t>(original.size() - at), &code);
    if (size <= 0) {
      append(out, '?', at++);
      continue;
    }
    std::array<std::int32_t, 32> parts{};  // U+FDFA, the longest, has 18
    int last_boundary = 0;
    const auto count = utf8proc_decompose_char(
        code, parts.data(), static_cast<utf8proc_ssize_t>(parts.size()),
        static_cast<utf8proc_option_t>(UTF8PROC_COMPAT | UTF8PROC_DECOMPOSE | UTF8PROC_STRIPMARK),
        &last_boundary);
    if (count < 0 || count > static_cast<utf8proc_ssize_t>(parts.size())) {
      append_code_point(out, code, at);
    } else {
      for (utf8proc_ssize_t i = 0; i < count; ++i) {
        append_code_point(out, parts[static_cast<std::size_t>(i)], at);
      }
    }
    at += static_cast<std::size_t>(size);
  }
  out.source.push_back(static_cast<std::uint32_t>(original.size()));
  return out;
}

NormalizedText text_for_model(std::string_view original) {
  constexpr utf8proc_int32_t first_pictograph = 0x2190;
  NormalizedText out;
  std::vector<utf8proc_int32_t> codes;  // of a character and its marks
  for (std::size_t at = 0, end = 0; at < original.size(); at = end) {
    for (codes.clear(); end < original.size();) {
      const auto code = static_cast<utf8proc_int32_t>(first_code_point(original.substr(end)));
      if (!codes.empty() && utf8proc_category(code) != UTF8PROC_CATEGORY_MN) break;
      codes.push_back(code);
      for (++end; end < original.size() && is_utf8_continuation(original[end]);) ++end;
    }
    const auto category = utf8proc_category(codes[0]);
    if (codes[0] >= first_pictograph &&
        (category == UTF8PROC_CATEGORY_SO || category == UTF8PROC_CATEGORY_SK)) {
      out.text += ' ';
    } else if (codes.size() == 1) {
      out.text += original.substr(at, end - at);
    } else {
      codes.resize(static_cast<std::size_t>(utf8proc_normalize_utf32(
          codes.data(), std::ssize(codes),
          static_cast<utf8proc_option_t>(UTF8PROC_COMPOSE | UTF8PROC_STABLE))));
      for (const auto code : codes) out.text += utf8_of(static_cast<char32_t>(code));
    }
    out.source.resize(out.text.size(), static_cast<std::uint32_t>(at));
  }
  out.source.push_back(static_cast<std::uint32_t>(original.size()));
  return out;
}

}  // namespace hippocrypt::privacy
