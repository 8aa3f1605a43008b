#include "task/notes/reading/text_file.hpp"

#include <fmt/format.h>
#include <re2/re2.h>

#include <algorithm>

#include "base/ascii_prefix.hpp"
#include "base/text.hpp"
#include "base/utf8.hpp"
#include "task/notes/reading/foreign_formats.hpp"
#include "task/notes/reading/option_help.hpp"

namespace hippocrypt::notes {
namespace {

/// Describes a text up to its first byte that is not UTF-8.
struct Utf8Scan {
  bool is_valid = true;
  std::size_t high_bytes = 0;  // beyond ASCII, counted until is_surely_utf8()
  std::size_t line_feeds = 0, returns = 0;

  void add(std::string_view piece) {
    if (!is_valid) return;
    const std::string_view valid = piece.substr(0, valid_utf8_prefix(piece));
    is_valid = valid.size() == piece.size();
    for (const char c : valid.substr(ascii_prefix(valid))) {
      if (is_surely_utf8()) break;
      if ((c & 0x80) != 0) ++high_bytes;
    }
    for (auto at = valid.find('\n'); at != valid.npos; at = valid.find('\n', at + 1)) ++line_feeds;
    if (line_feeds == 0) returns += static_cast<std::size_t>(std::ranges::count(valid, '\r'));
  }
  /// Another encoding does not give so many characters of UTF-8 by chance.
  bool is_surely_utf8() const { return high_bytes >= 20; }
  std::size_t line() const { return 1 + (line_feeds > 0 ? line_feeds : returns); }
};

Result<Utf8Scan> scan_text_file(const InputFile& input, std::string_view encoding,
                                std::size_t limit_bytes, bool stops_at_damage) {
  HIPPOCRYPT_TRY(const auto in, input.open());
  Result<Decoder> decoder = Decoder::create(encoding);
  if (!decoder)
    return decoder.error().with_detail(input.name().string() + ": " + decoder.error().detail);
  Utf8Scan scan;
  std::size_t total = 0;
  for (bool is_more = true; is_more && (scan.is_valid || !stops_at_damage);) {
    std::string bytes;
    HIPPOCRYPT_TRY(is_more, in->read_piece(bytes));
    total += bytes.size();
    if (total > limit_bytes) {
      return Error{Errc::limit_exceeded,
                   fmt::format("{}: unpacks to more than the limit of {} bytes; split the file",
                               input.name().string(), limit_bytes)};
    }
    scan.add(decoder->decode(bytes, !is_more));
  }
  return scan;
}

/// Errors: malformed (UTF-16 that neither a mark nor the user names, which could pass for UTF-8).
Result<std::string> choose_encoding(std::string_view start, const Utf8Scan& as_utf8,
                                    const Decoding& decoding) {
  if (const auto marked = marked_encoding(start); !marked.empty()) return std::string{marked};
  const std::string named = iconv_name_of(decoding.encoding);
  if (const std::string wide{unmarked_utf16(start)}; !wide.empty()) {
    if (decoding.is_lenient || named == wide || named == "UTF-16") return wide;
    if (named == "UTF-8" || named.starts_with("UTF-32")) return named;
    return Error{Errc::malformed,
                 "this is not UTF-8, but seems to be UTF-16 without a byte order mark; save the "
                 "file as UTF-8, or name its encoding: " +
                     how_to_set("encoding", lower(wide))};
  }
  // Plain ASCII is left to the named encoding, because ISO-2022-JP looks like it.
  const bool is_utf8 = as_utf8.is_valid ? as_utf8.high_bytes > 0 || !extends_ascii(named)
                                        : as_utf8.is_surely_utf8() && !decoding.is_lenient;
  if (is_utf8) return std::string{"UTF-8"};
  if (!as_utf8.is_valid && !declared_encoding(start).empty()) return declared_encoding(start);
  return named.empty() || named == "UTF-8" ? "UTF-8" : decoding.encoding;
}

/// `is_known` says that the text itself tells its encoding, so that no option would help.
Error wrong_encoding(std::string_view encoding, bool is_known) {
  const std::string remedy =
      is_known ? "it is damaged or mixes encodings, which --encoding cannot mend, so correct this "
                 "place or export the file again"
               : "save the file as UTF-8, or name its encoding, which for Excel's CSV in a Western "
                 "language is " +
                     how_to_set("encoding", "windows-1252");
  return {Errc::malformed, fmt::format("the text is not {}; {}", shown(encoding), remedy)};
}

}  // namespace

Status check_encoding(const Decoding& decoding) {
  if (decode_bytes({}, decoding.encoding)) return {};
  return Error{
      Errc::invalid_config,
      fmt::format("there is no encoding '{}'; give a name that `iconv -l` lists, such as {}",
                  shown(decoding.encoding), how_to_set("encoding", "windows-1252"))};
}

std::string_view unmarked_utf16(std::string_view start) {
  start = start.substr(0, 4096);
  std::size_t controls[2] = {0, 0};
  for (std::size_t i = 0; i < start.size(); ++i) {
    if (static_cast<unsigned char>(start[i]) < '\t') ++controls[i % 2];
  }
  const auto [fewer, more] = std::minmax(controls[0], controls[1]);
  if (more < 2 || more * 20 <= start.size() || fewer * 3 >= more * 2) return {};
  return controls[1] > controls[0] ? "UTF-16LE" : "UTF-16BE";
}

std::string declared_encoding(std::string_view start) {
  static const RE2 declaration{
      R"((?is)^\s*(?:<\?xml[^>]*encoding|(?:<(?:!doctype|html|head).*?)?<meta[^>]*charset))"
      R"(\s*=\s*["']?([\w.:-]+))",
      RE2::Latin1};
  std::string name;
  RE2::PartialMatch(std::string{start.substr(0, 4096)}, declaration, &name);
  // Programs that hold XML in a string often declare UTF-16 and then save other bytes.
  return lower(name).starts_with("utf") || iconv_name_of(name).empty() ? "" : name;
}

Result<std::string> decode_part(std::string_view bytes, std::string_view declared,
                                Decoding decoding) {
  if (decoding.is_lenient) decoding.encoding = "CP1252";  // as for the runs of release 0.6.0
  std::string encoding = iconv_name_of(declared);
  const bool is_declared = !encoding.empty() && (encoding != "UTF-8" || decoding.is_lenient);
  if (!is_declared) {
    Utf8Scan as_utf8;
    as_utf8.add(bytes);
    HIPPOCRYPT_TRY(encoding, choose_encoding(bytes, as_utf8, decoding));
  }
  if (decoding.is_lenient) return to_utf8(bytes, encoding);
  HIPPOCRYPT_TRY(std::string text, decode_bytes(bytes, encoding));
  if (valid_utf8_prefix(text) < text.size()) return wrong_encoding(encoding, is_declared);
  return text;
}

Result<TextFile> TextFile::open(InputFile input, const Decoding& decoding, std::size_t limit_bytes,
                                DeclaresParts declares_parts) {
  HIPPOCRYPT_TRY_VOID(check_encoding(decoding));
  const std::string name = input.name().string();
  HIPPOCRYPT_TRY(const std::string start, input.read_start());
  HIPPOCRYPT_TRY_VOID(refuse_binary(input.name(), start));
  if (const auto size = input.size(); size && *size > limit_bytes) {
    return Error{Errc::limit_exceeded, fmt::format("{}: {} bytes; the limit is {}; split the file",
                                                   name, *size, limit_bytes)};
  }
  HIPPOCRYPT_TRY(Utf8Scan scan, scan_text_file(input, "UTF-8", limit_bytes, true));
  Result<std::string> encoding = choose_encoding(start, scan, decoding);
  if (!encoding) return encoding.error().with_detail(name + ":1: " + encoding.error().detail);
  if (!scan.is_valid || *encoding != "UTF-8") {
    if (declares_parts != nullptr && declares_parts(start)) encoding->clear();
    HIPPOCRYPT_TRY(scan, scan_text_file(input, *encoding, limit_bytes, false));
  }
  if (!scan.is_valid && !encoding->empty() && !decoding.is_lenient) {
    const bool is_declared =
        !marked_encoding(start).empty() || *encoding == declared_encoding(start);
    const Error wrong =
        wrong_encoding(*encoding, is_declared || (*encoding == "UTF-8" && scan.is_surely_utf8()));
    return wrong.with_detail(fmt::format("{}:{}: {}", name, scan.line(), wrong.detail));
  }
  TextFile file{std::move(input)};
  file.encoding_ = *encoding;
  HIPPOCRYPT_TRY(file.start_,
                 encoding->empty() ? Result<std::string>{start} : to_utf8(start, *encoding));
  return file;
}

Status TextFile::rewind() {
  in_.reset();
  return {};
}

Result<bool> TextFile::read_piece(std::string& text) {
  if (in_ == nullptr) {
    HIPPOCRYPT_TRY(in_, input_.open());
    HIPPOCRYPT_TRY(decoder_, Decoder::create(encoding_));
  }
  if (encoding_.empty()) return in_->read_piece(text);
  std::string bytes;
  HIPPOCRYPT_TRY(const bool is_more, in_->read_piece(bytes));
  const std::string piece = replace_invalid_utf8(decoder_.decode(bytes, !is_more)).text;
  text += piece;
  return is_more || !piece.empty();
}

Result<bool> LineReader::next() {
  std::size_t searched = begin_;
  std::size_t end = buffer_.find(line_end_, searched);
  while (end == std::string::npos) {
    buffer_.erase(0, begin_);
    begin_ = 0;
    searched = buffer_.size();
    if (searched > max_note_line_bytes + 1) break;
    HIPPOCRYPT_TRY(const bool is_more, read_piece_(buffer_));
    if (!is_more && buffer_.empty()) return false;
    end = is_more ? buffer_.find(line_end_, searched) : buffer_.size();
  }
  ++number_;
  line_ = std::string_view{buffer_}.substr(begin_, end - begin_);
  begin_ = std::min(end + 1, buffer_.size());
  had_return_ = line_.ends_with('\r');
  if (had_return_) line_.remove_suffix(1);
  if (line_.size() <= max_note_line_bytes) return true;
  return Error{Errc::limit_exceeded,
               fmt::format("the line is longer than {} bytes", max_note_line_bytes)};
}

}  // namespace hippocrypt::notes
