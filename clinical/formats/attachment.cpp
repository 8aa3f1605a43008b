#include "clinical/formats/attachment.hpp"

#include <fmt/format.h>

#include <array>
#include <set>

#include "base/base64.hpp"
#include "base/text.hpp"
#include "base/utf8.hpp"
#include "clinical/formats/cda_document.hpp"
#include "clinical/formats/health_export.hpp"
#include "task/notes/note_line.hpp"
#include "task/notes/reading/clinical_readers.hpp"
#include "task/notes/reading/markup.hpp"
#include "task/notes/reading/sources.hpp"
#include "task/notes/reading/xml_reader.hpp"

namespace hippocrypt::notes {
namespace {

using AttachmentKind = Attachment::Kind;

constexpr std::size_t most_named_attachments = 10;  // of each finding
constexpr Finding other_renderings{"other_renderings",
                                   "further renderings of documents that were read as text"};
constexpr Finding pdf_attachments{"pdf_attachments",
                                  "left out, PDF attachments (export their text)", true};
constexpr Finding other_attachments{"other_attachments",
                                    "left out, images and other attachments without text", true};
constexpr Finding linked_attachments{
    "linked_attachments",
    "left out, linked attachments, which are never fetched (export them with their data)", true};
constexpr Finding unreadable_attachments{"unreadable_attachments",
                                         "left out, attachments that cannot be decoded", true};

bool media_type_has(std::string_view type, std::string_view word) {
  return cut_at(type, ';').find(word) != std::string_view::npos;
}

std::string_view charset_of_media_type(std::string_view type) {
  constexpr std::string_view key = "charset=";
  const std::size_t at = type.find(key);
  if (at == std::string_view::npos) return {};
  type.remove_prefix(std::min(type.find_first_not_of("\"' ", at + key.size()), type.size()));
  return type.substr(0, type.find_first_of("\"'; "));
}

/// Returns the kind of an attachment by a media type in lower case and by its first bytes.
AttachmentKind kind_of_attachment(std::string_view type, std::string_view bytes) {
  const std::string_view start =
      after_spaces(bytes.substr(bytes.starts_with("\xEF\xBB\xBF") ? 3 : 0));
  if (start.starts_with("%PDF-") || media_type_has(type, "pdf")) return AttachmentKind::pdf;
  if (start.starts_with("{\\rtf")) return AttachmentKind::rtf;
  if (!may_hold_text(type)) return AttachmentKind::other;
  if (media_type_has(type, "html")) return AttachmentKind::html;
  if (media_type_has(type, "xml") || xml_root_name(start) == "ClinicalDocument") {
    return AttachmentKind::cda;
  }
  const bool is_wide = marked_encoding(bytes).starts_with("UTF-16") ||
                       !unmarked_utf16(bytes).empty() ||
                       charset_of_media_type(type).starts_with("utf-16");
  if (is_wide && type.starts_with("text")) return AttachmentKind::plain;
  // Some systems end a text with a zero byte.
  const bool is_binary = bytes.substr(0, bytes.find_last_not_of('\0') + 1).find('\0') != bytes.npos;
  return is_binary ? AttachmentKind::other : AttachmentKind::plain;
}

Result<std::string> text_of_attachment(AttachmentKind kind, std::string_view charset,
                                       std::string_view bytes, NoteSource& source) {
  const bool converts = source.options().markup != "keep";
  if (kind == AttachmentKind::rtf && converts) return rtf_to_text(bytes);
  HIPPOCRYPT_TRY(std::string text, decode_embedded(bytes, charset, source));
  text.erase(text.find_last_not_of('\0') + 1);
  if (kind == AttachmentKind::html && converts) return html_to_text(text);
  return text;
}

/// Returns the narrative or the embedded text of a CDA document.
Attachment read_cda_attachment(const std::string& type, std::string_view bytes,
                               NoteSource& source) {
  const auto text = decode_embedded(bytes, declared_encoding(bytes), source);
  if (!text) return {AttachmentKind::unreadable, text.error().detail};
  std::size_t line = 0;
  Result<CdaDocument> document = parse_cda(*text, line);
  if (!document && document.error().code == Errc::mismatch) return {AttachmentKind::other, type};
  if (!document) return {AttachmentKind::unreadable, document.error().detail};
  if (!document->body) return {AttachmentKind::cda, std::move(document->narrative)};
  return read_cda_body(*document->body, source);
}

}  // namespace

bool may_hold_text(std::string_view media_type) {
  const std::string type = lower(after_spaces(media_type));
  if (type.starts_with("image") || media_type_has(type, "pdf")) return false;
  if (type.empty() || type.starts_with("text")) return true;
  if (media_type_has(type, "openxml")) return false;
  // Many systems call RTF a Word document.
  return std::ranges::any_of(std::array{"rtf", "xml", "html", "octet-stream", "msword"},
                             [&type](const char* word) { return media_type_has(type, word); });
}

Attachment read_attachment(std::string_view media_type, std::string_view bytes, NoteSource& source,
                           bool reads_cda) {
  const std::string type = lower(after_spaces(media_type));
  const AttachmentKind kind = kind_of_attachment(type, bytes);
  if (kind > AttachmentKind::cda) return {kind, type};
  if (kind == AttachmentKind::cda && !reads_cda) return {AttachmentKind::other, type};
  if (kind == AttachmentKind::cda) return read_cda_attachment(type, bytes, source);
  auto text = text_of_attachment(kind, charset_of_media_type(type), bytes, source);
  if (!text) return {AttachmentKind::unreadable, text.error().detail};
  return {kind, std::move(text).value()};
}

Attachment read_base64_attachment(std::string_view media_type, std::string_view encoded,
                                  NoteSource& source, bool reads_cda) {
  if (!may_hold_text(media_type)) return read_attachment(media_type, {}, source);
  std::optional<std::string> bytes = decode_base64(encoded);
  if (!bytes) return {AttachmentKind::unreadable, "the data is not base64"};
  return read_attachment(media_type, *bytes, source, reads_cda);
}

void report_attachment(const Attachment& attachment, std::string_view document,
                       NoteSource& source) {
  NoteFileReport& report = source.report;
  if (attachment.has_text()) {
    if (source.options().markup == "keep") return;
    if (attachment.kind == AttachmentKind::rtf) report.count(rtf_finding);
    if (attachment.kind == AttachmentKind::html) report.count(html_finding);
    return;
  }
  const Finding* finding = &other_attachments;
  if (attachment.kind == AttachmentKind::pdf) finding = &pdf_attachments;
  if (attachment.kind == AttachmentKind::linked) finding = &linked_attachments;
  if (attachment.kind == AttachmentKind::unreadable) finding = &unreadable_attachments;
  report.count(*finding);
  if (report.count_of(finding->key) > most_named_attachments) return;
  report.named_remarks.push_back(
      fmt::format("not read: the attachment of {} ({}{})", shown(document, 100),
                  finding == &linked_attachments ? "a link to " : "",
                  attachment.text.empty() ? "no media type" : shown(attachment.text, 160)));
}

std::string choose_rendering(std::vector<Attachment> attachments, std::string_view document,
                             NoteSource& source) {
  std::erase_if(attachments, [](const Attachment& a) { return a.has_text() && is_blank(a.text); });
  const auto best = std::ranges::min_element(attachments, {}, &Attachment::kind);
  // Attachments of one kind with different texts are the parts of the document.
  std::string text;
  std::set<std::string_view> parts;
  for (Attachment& one : attachments) {
    if (&one == &*best || !one.has_text()) report_attachment(one, document, source);
    if (!one.has_text()) continue;
    if (attachments.size() == 1) return std::move(one.text);
    const bool is_part = one.kind == best->kind && parts.insert(one.text).second;
    is_part ? append_line(text, one.text, "\n\n") : source.report.count(other_renderings);
  }
  return text;
}

Result<std::string> decode_embedded(std::string_view bytes, std::string_view charset,
                                    NoteSource& source) {
  Result<std::string> text = decode_part(bytes, charset, decoding_of(source.options()));
  if (!text && text.error().code == Errc::malformed)
    source.clinical->health_export().wrong_encoding = text.error();
  return text;
}

}  // namespace hippocrypt::notes
