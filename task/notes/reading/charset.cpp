#include "task/notes/reading/charset.hpp"

#include <fmt/format.h>
#include <iconv.h>

#include <algorithm>
#include <cerrno>
#include <cstdint>
#include <map>
#include <memory>

#include "base/text.hpp"
#include "base/utf8.hpp"
#include "task/notes/reading/encoding.hpp"

namespace hippocrypt::notes {
namespace {

struct CharsetAlias {
  std::string_view name;  // in capitals, with letters and digits only
  std::string_view iconv_name;
};

/// Lists names that iconv lacks, and charsets whose writers use a superset. "" asks for a guess.
constexpr CharsetAlias charset_aliases[] = {
    {"ASCII", ""},
    {"USASCII", ""},
    {"ISOIR6", ""},
    {"UNICODE", ""},
    {"UTF8", "UTF-8"},
    {"UNICODEUTF8", "UTF-8"},
    {"CP65001", "UTF-8"},
    {"UTF16", "UTF-16"},
    {"UNICODEUTF16", "UTF-16"},
    {"UTF16LE", "UTF-16LE"},
    {"UTF16BE", "UTF-16BE"},
    {"UNICODEUTF32", "UTF-32"},
    {"ISO88591", "CP1252"},
    {"88591", "CP1252"},
    {"LATIN1", "CP1252"},
    {"ISOIR100", "CP1252"},
    {"ANSI", "CP1252"},
    {"SHIFTJIS", "CP932"},
    {"SJIS", "CP932"},
    {"XSJIS", "CP932"},
    {"ISOIR14", "CP932"},
    {"ISOIR87", "ISO-2022-JP-2"},
    {"ISOIR159", "ISO-2022-JP-2"},
    {"GB2312", "GB18030"},
    {"GB180302000", "GB18030"},
    {"EUCKR", "CP949"},
    {"KSX1001", "CP949"},
    {"KSC56011987", "CP949"},
    {"CNS116431992", "EUC-TW"},
    {"BIG5", "CP950"},
    {"XMACROMAN", "MACINTOSH"},
    {"ISO88598I", "ISO-8859-8"},
};

std::string iconv_name_of(std::string_view charset_name) {
  std::string plain, spelled;
  for (const char c : charset_name) {
    if (is_digit(c) || is_upper(c) || is_lower(c)) plain.push_back(to_upper(c));
    // A slash would pass options to iconv.
    if (!is_space(c) && c != '/' && c != '"' && c != '\'') spelled.push_back(to_upper(c));
  }
  for (const CharsetAlias& alias : charset_aliases) {
    if (alias.name == plain) return std::string{alias.iconv_name};
  }
  if (plain.starts_with("8859")) return "ISO-8859-" + plain.substr(4);
  if (plain.starts_with("WINDOWS12")) return "CP" + plain.substr(7);
  return plain.empty() ? plain : spelled;
}

struct ByteOrderMark {
  std::string_view bytes, charset;
};
constexpr ByteOrderMark byte_order_marks[] = {{"\xEF\xBB\xBF", "UTF-8"},
                                              {{"\xFF\xFE\0\0", 4}, "UTF-32LE"},
                                              {{"\0\0\xFE\xFF", 4}, "UTF-32BE"},
                                              {"\xFF\xFE", "UTF-16LE"},
                                              {"\xFE\xFF", "UTF-16BE"}};

/// Returns null for an unknown charset. Converters stay open, because opening one loads a module.
void* converter_from(const std::string& charset) {
  constexpr std::size_t most_open = 64;
  thread_local std::map<std::string, Iconv> open;
  if (const auto found = open.find(charset); found != open.end()) return found->second.get();
  Iconv state = open_iconv(charset.c_str());
  if (!state) return nullptr;
  if (open.size() == most_open) open.clear();
  return open.emplace(charset, std::move(state)).first->second.get();
}

/// Skips `unit` bytes wherever nothing can be read.
std::string convert_charset(void* converter, std::string_view bytes, std::size_t unit) {
  std::string text;
  char piece[4096];
  const auto step = [&](char** from, std::size_t* left) {
    char* to = piece;
    std::size_t room = sizeof piece;
    const bool has_failed =
        ::iconv(converter, from, left, &to, &room) == static_cast<std::size_t>(-1);
    const bool is_readable = !has_failed || errno == E2BIG;
    text.append(piece, sizeof piece - room);
    return is_readable;
  };
  char* from = const_cast<char*>(bytes.data());  // iconv does not write there
  std::size_t left = bytes.size();
  while (left > 0) {
    if (step(&from, &left)) continue;
    text += "\uFFFD";
    const std::size_t skipped = std::min(unit, left);
    from += skipped;
    left -= skipped;
  }
  step(nullptr, nullptr);  // This writes a letter that waits for an accent, and resets the state.
  return text;
}

}  // namespace

Result<std::string> to_utf8(std::string_view bytes, std::string_view charset_name) {
  std::string charset = iconv_name_of(charset_name);
  for (const ByteOrderMark& mark : byte_order_marks) {
    if (!bytes.starts_with(mark.bytes)) continue;
    bytes.remove_prefix(mark.bytes.size());
    charset = mark.charset;
    break;
  }
  if (charset.empty()) charset = valid_utf8_prefix(bytes) == bytes.size() ? "UTF-8" : "CP1252";
  if (charset == "UTF-8") return replace_invalid_utf8(bytes).text;
  if (charset == "UTF-16" || charset == "UTF-32") charset += bytes.starts_with('\0') ? "BE" : "LE";
  void* const converter = converter_from(charset);
  if (converter == nullptr) {
    return Error{Errc::unsupported,
                 fmt::format("this system cannot read the charset '{}'; export the text as UTF-8",
                             shown(charset_name))};
  }
  const std::size_t unit = charset.starts_with("UTF-16")   ? 2
                           : charset.starts_with("UTF-32") ? 4
                                                           : 1;
  // iconv lets code points beyond Unicode pass.
  return replace_invalid_utf8(convert_charset(converter, bytes, unit)).text;
}

}  // namespace hippocrypt::notes
