#include "clinical/formats/cda_document.hpp"

#include <algorithm>
#include <charconv>
#include <initializer_list>

#include "base/text.hpp"
#include "task/notes/note_line.hpp"
#include "task/notes/reading/xml_reader.hpp"

namespace hippocrypt::notes {
namespace {

/// Lays out narrative blocks as a browser would: white space collapses, blocks take lines of their
/// own, and tabs separate the cells of a row.
class CdaNarrative {
 public:
  void begin(std::string_view name, const XmlAttributes& attributes) {
    if (deleted_depth_ > 0 || attributes.get("revised") == "delete") {
      ++deleted_depth_;
    } else if (name == "br") {
      breaks_ = std::min<std::size_t>(breaks_ + 1, 2);
    } else if (name == "td" || name == "th") {
      if (cells_++ > 0) ++tabs_;
      ++cell_depth_;
      breaks_ = cells_ > 1 && has_row_text_ ? 0 : breaks_;
    } else if (name == "sup") {
      is_exponent_ = true;
    } else {
      mark_edge(name);
    }
  }

  void end(std::string_view name) {
    if (deleted_depth_ > 0) {
      --deleted_depth_;
    } else if (name == "td" || name == "th") {
      --cell_depth_;
    } else {
      is_exponent_ = false;
      mark_edge(name);
    }
  }

  void add(std::string_view piece) {
    if (deleted_depth_ > 0) return;
    for (const char c : piece) {
      if (is_space(c)) {
        has_space_ = true;
        continue;
      }
      write_gap(c);
      text_.push_back(c);
    }
  }

  void end_lines(std::size_t count) {
    breaks_ = std::max(breaks_, count);
    tabs_ = 0;
  }
  std::size_t size() const { return text_.size(); }
  std::string take() { return std::move(text_); }

 private:
  void mark_edge(std::string_view name) {
    if (name == "tr") {
      end_lines(1);
      cells_ = 0;
      has_row_text_ = false;
    } else if (name == "paragraph" || name == "item" || name == "list" || name == "table" ||
               name == "caption") {
      has_space_ = true;
      if (cell_depth_ == 0) end_lines(1);
    } else if (name == "footnote") {
      has_space_ = true;
    }
  }

  void write_gap(char next) {
    if (!text_.empty()) {
      text_.append(breaks_, '\n').append(tabs_, '\t');
      const bool is_joined = breaks_ == 0 && tabs_ == 0;
      if (is_joined && has_space_) text_.push_back(' ');
      // Without a mark, ten to the third would read 103.
      if (is_exponent_ && is_digit(text_.back()) && (is_digit(next) || next == '-')) {
        text_.push_back('^');
      }
    }
    breaks_ = tabs_ = 0;
    has_space_ = is_exponent_ = false;
    has_row_text_ = true;
  }

  std::string text_;
  std::size_t breaks_ = 0, tabs_ = 0;  // that wait for the next character
  std::size_t cells_ = 0, cell_depth_ = 0, deleted_depth_ = 0;
  bool has_space_ = false, has_row_text_ = false, is_exponent_ = false;
};

std::string cda_document_id(const XmlAttributes& attributes) {
  if (!attributes.get("nullFlavor").empty()) return {};
  std::string id{attributes.get("root")};
  const std::string_view extension = attributes.get("extension");
  return extension.empty() ? id : id.append("|").append(extension);
}

PatientIdentifier cda_patient_identifier(const XmlAttributes& attributes) {
  if (!attributes.get("nullFlavor").empty()) return {};
  const std::string root = lower(attributes.get("root"));
  std::string_view extension = after_spaces(attributes.get("extension"));
  extension = extension.substr(0, extension.find_last_not_of(' ') + 1);
  const IdentifierKind kind = kind_of_identifier("", root);
  if (!extension.empty()) return {kind, root, std::string{extension}};
  if (kind == IdentifierKind::social_security) return {};
  // A UUID names a person, but an OID by itself may only name the hospital.
  return {root.find('.') == std::string::npos ? kind : IdentifierKind::shared, "", root};
}

class CdaHandler final : public XmlHandler {
 public:
  Status begin(std::string_view name, const XmlAttributes& attributes) override {
    if (path_.empty() && name != "ClinicalDocument" && name != "section") {
      return Error{Errc::mismatch, "this XML is no CDA document; export the notes as CSV or JSON"};
    }
    path_.emplace_back(name);
    if (text_depth_ > 0) {
      narrative_.begin(name, attributes);
    } else if (name == "section") {
      narrative_.end_lines(2);
    } else if (path_ends({"section", "title"}) || path_ends({"section", "text"})) {
      text_depth_ = path_.size();
      size_before_ = narrative_.size();
    } else if (path_.size() <= 5) {
      read_header(attributes);
    }
    return {};
  }

  Status end(std::string_view name) override {
    if (path_.size() == text_depth_) {
      text_depth_ = 0;
      narrative_.end_lines(1);
      has_text_ = has_text_ || (name == "text" && narrative_.size() > size_before_);
    } else if (text_depth_ > 0) {
      narrative_.end(name);
    }
    path_.pop_back();
    return {};
  }

  Status text(std::string_view piece) override {
    if (text_depth_ > 0) {
      narrative_.add(piece);
    } else if (document_.body && path_ends({"nonXMLBody", "text"})) {
      document_.body->content.append(piece);
    }
    return {};
  }

  CdaDocument take() {
    if (has_text_) document_.narrative = narrative_.take();
    return std::move(document_);
  }

 private:
  bool path_ends(std::initializer_list<std::string_view> names) const {
    return names.size() <= path_.size() &&
           std::equal(std::rbegin(names), std::rend(names), path_.rbegin());
  }

  void read_header(const XmlAttributes& attributes) {
    if (path_ends({"ClinicalDocument", "id"})) {
      document_.id = cda_document_id(attributes);
    } else if (path_ends({"ClinicalDocument", "setId"})) {
      document_.set_id = cda_document_id(attributes);
    } else if (path_ends({"ClinicalDocument", "versionNumber"})) {
      const std::string_view number = attributes.get("value");
      std::from_chars(number.data(), number.data() + number.size(), document_.version);
    } else if (path_ends({"ClinicalDocument", "relatedDocument"})) {
      is_replacement_ = attributes.get("typeCode") == "RPLC";
      document_.is_addendum |= attributes.get("typeCode") == "APND";
    } else if (path_ends({"ClinicalDocument", "statusCode"})) {
      document_.status = attributes.get("code");
    } else if (path_ends({"patientRole", "patient", "id"})) {
      document_.person_ids.push_back(cda_patient_identifier(attributes));
    } else if (is_replacement_ && path_ends({"relatedDocument", "parentDocument", "id"})) {
      document_.replaced_ids.push_back(cda_document_id(attributes));
    } else if (path_ends({"recordTarget", "patientRole"})) {
      document_.patients.emplace_back();
    } else if (path_ends({"recordTarget", "patientRole", "id"})) {
      document_.patients.back().push_back(cda_patient_identifier(attributes));
    } else if (path_ends({"nonXMLBody", "text"})) {
      read_body(attributes);
    } else if (document_.body && path_ends({"nonXMLBody", "text", "reference"})) {
      document_.body->link = attributes.get("value");
    }
  }

  void read_body(const XmlAttributes& attributes) {
    CdaBody& body = document_.body.emplace();
    body.media_type = attributes.get("mediaType");
    if (body.media_type.empty()) body.media_type = "text/plain";
    body.is_base64 = attributes.get("representation") == "B64";
    body.is_compressed = !attributes.get("compression").empty();
    const std::string_view charset = attributes.get("charset");
    if (!body.is_base64)
      body.media_type.erase(std::min(body.media_type.find(';'), body.media_type.size()));
    if (body.is_base64 && !charset.empty()) body.media_type.append("; charset=").append(charset);
  }

  CdaDocument document_;
  CdaNarrative narrative_;
  std::vector<std::string> path_;
  std::size_t text_depth_ = 0;  // of the open title or text of a section; 0: none
  std::size_t size_before_ = 0;
  bool has_text_ = false, is_replacement_ = false;
};

}  // namespace

Result<CdaDocument> parse_cda(const std::string& text, std::size_t& line) {
  const std::string_view xml = after_spaces(text);
  CdaHandler handler;
  XmlReader reader{handler, true};
  Status status = reader.add(xml);
  if (status) status = reader.finish();
  if (status) return handler.take();
  const std::string skipped = text.substr(0, text.size() - xml.size());
  line = reader.line() + static_cast<std::size_t>(std::ranges::count(skipped, '\n'));
  return status.error();
}

Attachment read_cda_body(const CdaBody& body, NoteSource& source) {
  if (is_blank(body.content) && !body.link.empty()) return {Attachment::Kind::linked, body.link};
  if (!may_hold_text(body.media_type)) return read_attachment(body.media_type, {}, source);
  if (body.is_compressed) return {Attachment::Kind::unreadable, "the body is compressed"};
  if (body.is_base64) return read_base64_attachment(body.media_type, body.content, source, false);
  return read_attachment(body.media_type, body.content, source, false);
}

}  // namespace hippocrypt::notes
