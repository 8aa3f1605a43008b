#include "clinical/formats/hl7_segments.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <charconv>
#include <cstring>
#include <optional>

#include "base/bytes.hpp"
#include "base/text.hpp"
#include "base/utf8.hpp"
#include "clinical/formats/attachment.hpp"
#include "task/notes/reading/sources.hpp"

namespace hippocrypt::notes {
namespace {

constexpr char mllp_start = '\x0B', mllp_end = '\x1C';

Error hl7_segment_too_long() {
  return Error{Errc::limit_exceeded,
               fmt::format("the segment is longer than {} bytes; export the messages without "
                           "their images",
                           max_attachment_bytes)};
}

/// Returns what a formatting command such as ".sp 2" puts into plain text.
std::optional<std::string> hl7_formatting(std::string_view command) {
  const std::string name = lower(command.substr(0, 3));
  const std::string_view argument = after_spaces(command.substr(name.size()));
  if (argument.find_first_not_of("+-0123456789 ") != argument.npos) return std::nullopt;
  std::size_t count = 1;
  std::from_chars(argument.data(), argument.data() + argument.size(), count);
  count = std::clamp<std::size_t>(count, 1, 8);
  if (name == ".br" || name == ".ce") return "\n";
  if (name == ".sp") return std::string(count, '\n');
  if (name == ".sk") return std::string(count, ' ');
  if (name == ".fi" || name == ".nf" || name == ".in" || name == ".ti") return "";
  return std::nullopt;
}

/// Returns the meaning of what stands between two escape characters, if it has one.
std::optional<std::string> hl7_escape(std::string_view code, const Hl7Syntax& syntax) {
  if (code == "F") return std::string{syntax.field};
  if (code == "S") return std::string{syntax.component};
  if (code == "T") return std::string{syntax.subcomponent};
  if (code == "R") return std::string{syntax.repetition};
  if (code == "E") return std::string{syntax.escape};
  if (code == "P") return "#";
  if (code == "H" || code == "N") return "";
  if (code.starts_with('.')) return hl7_formatting(code);
  if (code.size() < 3) return std::nullopt;
  const std::optional<Bytes> bytes = from_hex(code.substr(1));
  if (bytes && (code.front() == 'C' || code.front() == 'M' || code.front() == 'Z')) return "";
  if (!bytes || code.front() != 'X') return std::nullopt;
  return std::string{bytes->begin(), bytes->end()};
}

/// Appends the bytes of hexadecimal escapes in a row, which may be one character together.
void flush_hl7_bytes(std::string& bytes, const Hl7Syntax& syntax, std::string& text) {
  if (bytes.empty()) return;
  const Result<std::string> decoded = decode_embedded(bytes, syntax.charset, *syntax.source);
  const std::string characters = decoded ? decoded.value() : replace_invalid_utf8(bytes).text;
  for (std::size_t i = 0; i < characters.size(); ++i) {
    if (characters.compare(i, 2, "\r\n") == 0 || characters[i] == '\0') continue;
    text.push_back(characters[i] == '\r' ? '\n' : characters[i]);
  }
  bytes.clear();
}

/// Returns whether a tilde stands within a line and before a number that begins no item of a list.
bool is_literal_tilde(std::string_view field, std::size_t at) {
  const std::string_view rest = field.substr(at + (field.substr(at).starts_with("~ ") ? 2 : 1));
  const std::string_view after =
      rest.substr(std::min(rest.find_first_not_of("0123456789"), rest.size()));
  if (field[at] != '~' || after.size() == rest.size() || after.starts_with(". ") ||
      after.starts_with(") "))
    return false;
  return at == 0 || std::string_view{" ([=<>0123456789"}.find(field[at - 1]) != field.npos;
}

}  // namespace

bool is_hl7_header(std::string_view line) {
  if (!line.starts_with("MSH") && !line.starts_with("FHS") && !line.starts_with("BHS"))
    return false;
  if (line.size() < 8) return false;
  const std::size_t end = line.substr(0, 11).find(line[3], 4);
  if (end == line.npos && line.size() != 8) return false;
  const std::string_view marks = line.substr(3, end - 3);
  return marks.size() >= 4 && marks[1] != marks[2] &&
         std::ranges::none_of(marks, [](char c) { return is_alnum(c) || is_space(c); });
}

std::string_view hl7_part(std::string_view text, char separator, std::size_t number) {
  for (; number > 0 && !text.empty(); text.remove_prefix(1)) number -= text[0] == separator;
  const std::string_view part = cut_at(text, separator);
  return part == "\"\"" ? std::string_view{} : part;  // HL7's null
}

std::string hl7_text(std::string_view field, const Hl7Syntax& syntax, std::size_t* kept_tildes) {
  std::string text, bytes;
  if (field.find(syntax.escape) == field.npos && field.find(syntax.repetition) == field.npos)
    return std::string{field};
  text.reserve(field.size());
  for (std::size_t at = 0; at < field.size(); ++at) {
    const char c = field[at];
    const std::size_t end = c == syntax.escape ? field.find(c, at + 1) : field.npos;
    std::optional<std::string> meaning;
    if (end != field.npos) meaning = hl7_escape(field.substr(at + 1, end - at - 1), syntax);
    if (meaning && field[at + 1] == 'X') {
      bytes += *meaning;
    } else {
      flush_hl7_bytes(bytes, syntax, text);
      if (meaning) text += *meaning;
      const bool stays =
          c == syntax.repetition && kept_tildes != nullptr && is_literal_tilde(field, at);
      if (stays) ++*kept_tildes;
      if (!meaning) text.push_back(c == syntax.repetition && !stays ? '\n' : c);
    }
    if (meaning) at = end;
  }
  flush_hl7_bytes(bytes, syntax, text);
  return text;
}

Result<bool> Hl7Segments::read_line() {
  line_.clear();
  line_at_ = 0;
  while (true) {
    if (at_ == piece_.size()) {
      piece_.clear();
      at_ = 0;
      HIPPOCRYPT_TRY(const bool is_more, file_.read_piece(piece_));
      if (is_more) continue;
      if (!line_.empty()) ++lines_;
      return !line_.empty();
    }
    if (std::exchange(line_end_, '\0') == '\r' && piece_[at_] == '\n') ++at_;
    const std::size_t begin = at_;
    at_ += std::strcspn(piece_.c_str() + at_, "\r\n\x1C");
    const bool is_zero = at_ < piece_.size() && piece_[at_] == '\0';  // which ends no line
    if (is_zero) ++at_;
    line_.append(piece_, begin, at_ - begin);
    if (line_.size() > max_attachment_bytes) return hl7_segment_too_long();
    if (at_ == piece_.size() || is_zero) continue;
    line_end_ = piece_[at_++];
    if (line_end_ != mllp_end) ++lines_;
    return true;
  }
}

bool Hl7Segments::begins_segment(std::string_view line) const {
  if (is_hl7_header(line)) return true;
  if (line.size() < 3 || (line.size() > 3 && line[3] != syntax_.field)) return false;
  if (line.size() == 3) return line == "ADD" || line == "BTS" || line == "FTS" || line == "PID";
  return is_upper(line[0]) &&
         std::ranges::all_of(line.substr(1, 2), [](char c) { return is_upper(c) || is_digit(c); });
}

void Hl7Segments::read_syntax() {
  std::string marks{hl7_part(segment_, segment_[3], 1)};
  // Some systems double the backslash.
  if (marks.size() > 4 && marks[2] == marks[3]) marks.erase(3, 1);
  marks.resize(4, segment_[3]);
  syntax_ = {segment_[3], marks[0], marks[1], marks[2], marks[3], {}, syntax_.source};
  const std::string_view names = hl7_part(segment_, syntax_.field, 17);
  const std::string name = upper(names.substr(names.starts_with(syntax_.repetition) ? 1 : 0));
  syntax_.charset = hl7_part(name, syntax_.repetition, 0);
  if (file_.is_decoded() || name == "UNICODE" || name.ends_with("UTF-16") ||
      name.ends_with("UTF-32")) {
    syntax_.charset.clear();
  }
  // The named encoding holds for the whole file, as a short name could be UTF-8 by chance.
  const ReadOptions& options = syntax_.source->options();
  if (file_.encoding().empty() && !options.is_of_earlier_run &&
      iconv_name_of(syntax_.charset).empty())
    syntax_.charset = options.encoding;
}

Result<bool> Hl7Segments::next() {
  segment_.clear();
  std::size_t breaks = 0;
  while (true) {
    if (!has_line_) {
      HIPPOCRYPT_TRY(has_line_, read_line());
      if (!has_line_) return !segment_.empty();
    }
    // Files that were joined without a line end have a header in the middle of a line.
    std::string_view line = std::string_view{line_}.substr(line_at_);
    const std::size_t header = line.find("MSH|^~\\&", 1);
    line = line.substr(0, header);
    const std::size_t size = line.size();
    std::string_view start = line.substr(std::min(line.find_first_not_of(" \t\x0B"), size));
    if (start.ends_with(mllp_start)) start.remove_suffix(1);
    if (start.ends_with("\xEF\xBB\xBF")) start.remove_suffix(3);
    if (!begins_segment(start)) {
      ++breaks;
      if (!segment_.empty() && !start.empty() && start != "\x1A") {
        segment_.append(std::exchange(breaks, 0), '\n').append(line);
      }
    } else if (start.starts_with("ADD")) {
      if (!segment_.empty()) segment_.append(start.substr(std::min<std::size_t>(4, start.size())));
    } else if (!segment_.empty()) {
      return true;
    } else {
      segment_ = start;
      segment_line_ = lines_;
      breaks = 0;
      if (is_hl7_header(segment_)) read_syntax();
    }
    if (segment_.size() > max_attachment_bytes) return hl7_segment_too_long();
    line_at_ += size;
    has_line_ = header != line.npos;
    if (!has_line_ && line_end_ == mllp_end && !segment_.empty()) return true;
  }
}

}  // namespace hippocrypt::notes
