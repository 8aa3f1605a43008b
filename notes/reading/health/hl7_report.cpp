#include "notes/reading/health/hl7_report.hpp"

#include "base/base64.hpp"
#include "base/bytes.hpp"
#include "base/text.hpp"
#include "notes/note_line.hpp"
#include "notes/reading/sources.hpp"

namespace hippocrypt::notes {
namespace {

constexpr Finding withdrawn_observations{
    "withdrawn_observations", "left out, OBX segments that are marked wrong or deleted", true};
constexpr Finding comments_without_report{
    "comments_without_report", "left out, NTE comments on orders and results without a text", true};

/// Returns the media type for the type and the subtype of encapsulated data.
std::string media_type_of_hl7(std::string_view type, std::string_view subtype) {
  std::string main = lower(type), sub = lower(subtype);
  if (sub.find('/') != sub.npos) return sub;
  if (main.find('/') != main.npos) return main;
  if (main == "pdf" || main == "rtf" || main == "html") return "application/" + main;
  if (main.starts_with("im") || main == "si") return "image/" + sub;
  if (main == "text" || main == "tx" || main == "ft" || sub == "plain" || sub == "txt") {
    return "text/" + (sub.empty() ? "plain" : sub);
  }
  return "application/" + (sub.empty() ? "octet-stream" : sub);
}

std::string without_white_space(std::string_view text) {
  std::string rest{text};
  std::erase_if(rest, is_space);
  return rest;
}

}  // namespace

void Hl7ReportText::add_line(std::string_view line) {
  if (lines_++ > 0) text_.push_back('\n');
  text_.append(line);
}

void Hl7ReportText::add_text(std::string_view value, const Hl7Syntax& syntax) {
  // Some systems send RTF without escaping its backslashes.
  is_raw_rtf_ = is_raw_rtf_ || value.starts_with("{\\rtf");
  const std::string line = is_raw_rtf_ ? std::string{value} : hl7_text(value, syntax);
  has_text_ = has_text_ || !is_blank(line);
  add_line(line);
}

void Hl7ReportText::add_attachment(const Attachment& attachment) {
  report_attachment(attachment, name_, source_);
  has_attachment_ = has_attachment_ || !attachment.has_text();
  if (!attachment.has_text() || is_blank(attachment.text)) return;
  const bool may_repeat = has_text_ && text_.size() < 2 * attachment.text.size();
  if (may_repeat && without_white_space(text_) == without_white_space(attachment.text)) return;
  has_text_ = true;
  add_line(attachment.text);
}

void Hl7ReportText::end_data() {
  if (!std::exchange(has_data_, false)) return;
  std::string data = std::exchange(data_, {});
  if (encoding_ == "base64") {
    return add_attachment(read_base64_attachment(media_type_, data, source_));
  }
  if (encoding_ == "hex") {
    const std::optional<Bytes> bytes = from_hex(data);
    if (!bytes)
      return add_attachment({Attachment::Kind::unreadable, "the data is not hexadecimal"});
    data.assign(bytes->begin(), bytes->end());
  }
  add_attachment(read_attachment(media_type_, std::move(data), source_));
}

void Hl7ReportText::add_data(std::string_view value, const Hl7Syntax& syntax) {
  // The components are source, type, subtype, encoding and data, but senders leave some out.
  std::string_view type, subtype, rest = value;
  std::string encoding;
  for (int i = 0; i < 5 && encoding.empty() && rest.find(syntax.component) != rest.npos; ++i) {
    const std::string_view part = cut_at(rest, syntax.component);
    const std::string word = lower(part);
    if (word == "base64" || word == "hex" || (i > 1 && word == "a")) {
      encoding = word;
    } else if (i < 3) {
      type = std::exchange(subtype, part);
    }
  }
  if (lower(rest) == "base64") rest = {};
  const bool is_bare = value.find(syntax.component) == value.npos;
  const std::string data = rest.starts_with("{\\rtf") ? std::string{rest} : hl7_text(rest, syntax);
  if (encoding.empty() && data.find(' ') == data.npos && decode_base64(data)) encoding = "base64";
  const std::string media_type = media_type_of_hl7(type, subtype);
  // A long document is cut into several segments, but short texts are lines.
  constexpr std::size_t shortest_piece = 1000;
  const bool is_whole = data_.ends_with('=') || data.starts_with("JVBERi") ||
                        (media_type == "text/plain" && data_.size() < shortest_piece &&
                         (encoding != "base64" || data_.size() % 4 == 0));
  if (!has_data_ || is_whole ||
      (!is_bare && (media_type != media_type_ || encoding != encoding_))) {
    end_data();
    media_type_ = media_type;
    encoding_ = encoding;
  }
  has_data_ = true;
  if (may_hold_text(media_type_)) data_ += data;
}

void Hl7ReportText::add_observation(std::string_view segment, const Hl7Syntax& syntax) {
  const std::string type = upper(hl7_part(segment, syntax.field, 2));
  const std::string_view value = hl7_part(segment, syntax.field, 5);
  const std::string_view status = hl7_part(segment, syntax.field, 11);
  const bool is_text = type == "TX" || type == "FT" || type == "ST" || (type.empty() && has_text_);
  skips_comments_ = status == "W" || status == "D" || status == "X";
  if (!is_text && type != "ED" && type != "RP") return;
  if (skips_comments_) {
    has_withdrawn_ = true;
    source_.report.count(withdrawn_observations);
    return;
  }
  has_corrected_ = has_corrected_ || status == "C";
  if (type == "ED") return add_data(value, syntax);
  end_data();
  if (is_text) return add_text(value, syntax);
  add_attachment({Attachment::Kind::linked, std::string{hl7_part(value, syntax.component, 0)}});
}

void Hl7ReportText::add_comment(std::string_view segment, const Hl7Syntax& syntax) {
  if (skips_comments_) return;
  end_data();
  add_line(hl7_text(hl7_part(segment, syntax.field, 3), syntax));
}

std::string Hl7ReportText::finish() {
  end_data();
  if (has_text_) return std::move(text_);
  if (!is_blank(text_)) source_.report.count(comments_without_report);
  return {};
}

}  // namespace hippocrypt::notes
