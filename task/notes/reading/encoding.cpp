#include "task/notes/reading/encoding.hpp"

#include <fmt/format.h>
#include <iconv.h>

#include <algorithm>
#include <cerrno>
#include <cstdint>
#include <map>
#include <utility>

#include "base/text.hpp"
#include "base/utf8.hpp"

namespace hippocrypt::notes {
namespace {

/// Lists names that iconv lacks, in capitals and without punctuation, and names whose users write
/// a superset.
constexpr std::pair<std::string_view, std::string_view> encoding_aliases[] = {
    {"", "ASCII USASCII ISOIR6 UNICODE"},
    {"UTF-8", "UTF8 UTF8SIG UNICODEUTF8 CP65001"},
    {"UTF-16", "UTF16 UNICODEUTF16"},
    {"UTF-16LE", "UTF16LE"},
    {"UTF-16BE", "UTF16BE"},
    {"UTF-32", "UTF32 UNICODEUTF32"},
    {"CP1252", "ISO88591 88591 LATIN1 ISOIR100 ANSI"},
    {"CP932", "SHIFTJIS SJIS XSJIS ISOIR14"},
    {"ISO-2022-JP-2", "ISOIR87 ISOIR159"},
    {"GB18030", "GB2312 GB180302000"},
    {"CP949", "EUCKR KSX1001 KSC56011987"},
    {"EUC-TW", "CNS116431992"},
    {"CP950", "BIG5"},
    {"MACINTOSH", "MACROMAN XMACROMAN"},
    {"ISO-8859-8", "ISO88598I"},
};

constexpr std::pair<std::string_view, std::string_view> byte_order_marks[] = {
    {"\xEF\xBB\xBF", "UTF-8"},
    {{"\xFF\xFE\0\0", 4}, "UTF-32LE"},
    {{"\0\0\xFE\xFF", 4}, "UTF-32BE"},
    {"\xFF\xFE", "UTF-16LE"},
    {"\xFE\xFF", "UTF-16BE"}};

}  // namespace

std::string iconv_name_of(std::string_view name) {
  std::string plain, spelled;
  for (const char c : name) {
    if (is_digit(c) || is_upper(c) || is_lower(c)) plain.push_back(to_upper(c));
    // A slash would pass options to iconv.
    if (!is_space(c) && c != '/' && c != '"' && c != '\'') spelled.push_back(to_upper(c));
  }
  if (plain.empty()) return {};
  for (auto [iconv_name, aliases] : encoding_aliases) {
    while (!aliases.empty()) {
      if (cut_at(aliases, ' ') == plain) return std::string{iconv_name};
    }
  }
  if (plain.starts_with("8859")) return "ISO-8859-" + plain.substr(4);
  if (plain.starts_with("WINDOWS12")) return "CP" + plain.substr(7);
  return spelled;
}

std::string_view marked_encoding(std::string_view bytes) {
  for (const auto& [mark, encoding] : byte_order_marks) {
    if (bytes.starts_with(mark)) return encoding;
  }
  return {};
}

Result<Decoder> Decoder::create(std::string_view encoding) {
  const std::string name = iconv_name_of(encoding);
  Decoder decoder;
  if (name.empty() || name == "UTF-8") return decoder;
  void* const state = ::iconv_open("UTF-8", name.c_str());
  if (reinterpret_cast<std::intptr_t>(state) == -1) {
    return Error{Errc::unsupported,
                 fmt::format("this system cannot read the charset '{}'; export the text as UTF-8",
                             shown(encoding))};
  }
  decoder.iconv_ = {state, ::iconv_close};
  if (name.starts_with("UTF-16")) decoder.unit_ = 2;
  if (name.starts_with("UTF-32")) decoder.unit_ = 4;
  return decoder;
}

std::string Decoder::convert(bool are_last) {
  // iconv repeats work whenever its room runs out.
  std::string text, piece(3 * std::min<std::size_t>(waiting_.size(), 1 << 16) + 16, '\0');
  const auto step = [&](char** from, std::size_t* left) {
    char* to = piece.data();
    std::size_t room = piece.size();
    const std::size_t done = ::iconv(iconv_.get(), from, left, &to, &room);
    const int problem = done == static_cast<std::size_t>(-1) ? errno : 0;
    text.append(piece.data(), to);
    return problem;
  };
  char* from = waiting_.data();
  std::size_t left = waiting_.size();
  while (left > 0) {
    const int problem = step(&from, &left);
    if (problem == EINVAL && !are_last) break;  // The next bytes complete the character.
    if (problem == 0 || problem == E2BIG) continue;
    text.push_back('\xFF');
    const std::size_t skipped = std::min(unit_, left);
    from += skipped;
    left -= skipped;
  }
  waiting_.erase(0, waiting_.size() - left);
  // This writes a letter that waits for an accent, and resets the state.
  if (are_last) step(nullptr, nullptr);
  return text;
}

std::string Decoder::decode(std::string_view bytes, bool are_last) {
  waiting_.append(bytes);
  std::string text = iconv_ ? convert(are_last) : std::exchange(waiting_, {});
  if (!iconv_ && !are_last) {
    waiting_ = text.substr(text.size() - unfinished_utf8_suffix(text));
    text.resize(text.size() - waiting_.size());
  }
  constexpr std::string_view mark = "\uFEFF";
  if (is_at_start_ && text.starts_with(mark)) text.erase(0, mark.size());
  is_at_start_ = are_last;
  return text;
}

Result<std::string> decode_bytes(std::string_view bytes, std::string_view encoding) {
  std::string name{marked_encoding(bytes)};
  if (name.empty()) name = iconv_name_of(encoding);
  if (name == "UTF-16" || name == "UTF-32") name += bytes.starts_with('\0') ? "BE" : "LE";
  // Decoders stay open, because opening one loads a module.
  constexpr std::size_t most_open = 64;
  thread_local std::map<std::string, Decoder> open;
  if (!open.contains(name)) {
    if (open.size() == most_open) open.clear();
    HIPPOCRYPT_TRY(Decoder decoder, Decoder::create(name));
    open.emplace(name, std::move(decoder));
  }
  return open.at(name).decode(bytes, true);
}

Result<std::string> to_utf8(std::string_view bytes, std::string_view encoding) {
  HIPPOCRYPT_TRY(const std::string text, decode_bytes(bytes, encoding));
  return replace_invalid_utf8(text).text;
}

bool extends_ascii(std::string_view encoding) {
  const Result<std::string> text = decode_bytes("a\n", encoding);
  return text && *text == "a\n";
}

}  // namespace hippocrypt::notes
