// Notes from HL7 v2 messages: one for each document of an MDM and each order of an ORU.

#include <algorithm>
#include <optional>

#include "base/text.hpp"
#include "base/trim.hpp"
#include "base/utf8.hpp"
#include "notes/reading/charset.hpp"
#include "notes/reading/health/health_export.hpp"
#include "notes/reading/health/hl7_report.hpp"
#include "notes/reading/readers.hpp"
#include "notes/reading/xml_reader.hpp"

namespace hippocrypt::notes {
namespace {

constexpr Finding other_hl7_messages{"other_messages",
                                     "left out, HL7 messages other than MDM and ORU", true};

bool is_hl7_xml(std::string_view start) {
  return !xml_root_name(start).empty() && start.find("<MSH.1>") != start.npos;
}

/// Returns the identifiers in a field such as PID-3.
std::vector<PatientIdentifier> read_hl7_identifiers(std::string_view field,
                                                    const Hl7Syntax& syntax) {
  std::vector<PatientIdentifier> identifiers;
  while (!field.empty()) {
    const std::string_view one = cut_at(field, syntax.repetition);
    const std::string_view value = without_outer_spaces(hl7_part(one, syntax.component, 0));
    if (value.empty()) continue;
    const std::string_view assigner = hl7_part(one, syntax.component, 3);
    std::string authority = upper(without_outer_spaces(hl7_part(assigner, syntax.subcomponent, 0)));
    if (authority.empty()) authority = hl7_part(assigner, syntax.subcomponent, 1);
    const IdentifierKind kind =
        kind_of_identifier(without_outer_spaces(hl7_part(one, syntax.component, 4)), authority);
    identifiers.push_back({kind, std::move(authority), hl7_text(value, syntax)});
  }
  return identifiers;
}

/// What the MSH segment says.
struct Hl7Message {
  std::string type = {}, event = {}, id = {};
  std::int64_t time = 0;
  bool has_report = false;

  bool is_document() const { return type == "MDM"; }
  bool is_result() const { return type == "ORU" || type == "OUL" || type == "ORF"; }
};

class Hl7Reader {
 public:
  Hl7Reader(TextFile& file, NoteSource& source)
      : segments_{file}, source_{source}, held_{HealthExport::begin_file(source)} {}

  Status read() {
    for (bool is_more = true; is_more;) {
      const Result<bool> has_segment = segments_.next();
      if (!has_segment) return source_.at(segments_.lines(), has_segment.error());
      is_more = has_segment.value();
      const Status status = is_more ? take_segment() : end_message();
      if (!status) return source_.at(segments_.line(), status.error());
    }
    source_.report.lines += segments_.lines();
    return {};
  }

 private:
  const Hl7Syntax& syntax() const { return segments_.syntax(); }
  std::string_view field(std::size_t number) const {
    return without_outer_spaces(hl7_part(segment_, syntax().field, number));
  }
  std::string_view component(std::size_t number, std::size_t part = 0) const {
    return hl7_part(field(number), syntax().component, part);
  }
  /// Returns a document's number, which some systems put into a later component.
  std::string number_in(std::size_t number) const {
    std::string_view rest = field(number);
    rest.remove_prefix(std::min(rest.find_first_not_of(syntax().component), rest.size()));
    return std::string{cut_at(rest, syntax().component)};
  }

  /// Decodes the segment before it is split, because a byte of a character may be a delimiter.
  Status decode_segment() {
    const std::string& bytes = segments_.segment();
    segment_ = bytes;
    if (std::ranges::none_of(bytes, [](char c) { return (c & 0x80) != 0 || c == '\x1B'; })) {
      return {};
    }
    // Programs that store messages as UTF-8 leave MSH-18 as it was.
    if (syntax().charset.starts_with("8859") && valid_utf8_prefix(bytes) == bytes.size()) return {};
    HIPPOCRYPT_TRY(decoded_, to_utf8(bytes, syntax().charset));
    count_lost_characters(bytes, decoded_, source_);
    segment_ = decoded_;
    return {};
  }

  Status take_segment() {
    HIPPOCRYPT_TRY_VOID(decode_segment());
    const std::string_view name = segment_.substr(0, 3);
    if (name == "MSH") return begin_message();
    if (name == "PID") return begin_patient();
    if (name == "DSC") continuation_ = field(1);
    if (name == "MRG") {
      const auto earlier = read_hl7_identifiers(field(1), syntax());
      held_.patients.link(patient_, held_.patients.choose(earlier));
    }
    if (!message_ || (!message_->is_document() && !message_->is_result())) return {};
    if (name == "TXA" && message_->is_document()) return begin_document(*message_);
    if (name == "OBR" && message_->is_result()) return begin_result(*message_);
    if (name == "ORC" && message_->is_result()) return end_report();
    if (name == "OBX") {
      if (!text_) begin_report(*message_, {}, DocumentStage::complete);
      if (text_) text_->add_observation(segment_, syntax());
    }
    if (name == "NTE" && text_) text_->add_comment(segment_, syntax());
    return {};
  }

  Status begin_message() {
    const std::string pointer = std::exchange(continuation_, {});
    if (!pointer.empty() && field(13) == pointer) return {};
    HIPPOCRYPT_TRY_VOID(end_message());
    message_ = {upper(component(8)), upper(component(8, 1)), std::string{field(9)},
                version_of_time(component(6))};
    patient_ = unknown_patient;
    return {};
  }

  Status end_message() {
    HIPPOCRYPT_TRY_VOID(end_report());
    if (!message_ || message_->has_report) return {};
    if (message_->is_document() || message_->is_result()) {
      ++source_.report.without_text;
    } else {
      source_.report.count(other_hl7_messages);
    }
    return {};
  }

  Status begin_patient() {
    std::vector<PatientIdentifier> identifiers = read_hl7_identifiers(field(3), syntax());
    if (identifiers.empty()) identifiers = read_hl7_identifiers(field(2), syntax());
    const PatientKey patient = held_.patients.choose(identifiers);
    HIPPOCRYPT_TRY_VOID(end_report());
    patient_ = patient;
    return {};
  }

  /// A report without a number of its own is no version of another, so it has no time.
  void begin_report(Hl7Message& message, const std::string& number, DocumentStage stage) {
    message.has_report = true;
    document_ = {.id = number.empty() ? message.id : number,
                 .version = number.empty() ? 0 : message.time,
                 .line = segments_.line(),
                 .patient = patient_,
                 .stage = stage};
    has_number_ = !number.empty();
    text_.emplace("message " + message.id, source_);
  }

  Status begin_document(Hl7Message& message) {
    HIPPOCRYPT_TRY_VOID(end_report());
    const std::string& event = message.event;
    const std::string_view completion = component(17), availability = component(19);
    DocumentStage stage = DocumentStage::complete;
    if (completion == "DI" || completion == "IP" || completion == "IN" || completion == "PA") {
      stage = DocumentStage::preliminary;
    }
    if (event == "T04" || event == "T08" || event == "T10") stage = DocumentStage::corrected;
    if (event == "T06") stage = DocumentStage::addendum;
    if (availability == "OB") stage = DocumentStage::replaced;
    if (event == "T11" || availability == "CA") stage = DocumentStage::withdrawn;
    begin_report(message, number_in(12), stage);
    replaced_ = event == "T10" ? number_in(13) : "";
    return {};
  }

  Status begin_result(Hl7Message& message) {
    HIPPOCRYPT_TRY_VOID(end_report());
    const std::string_view status = component(25);
    DocumentStage stage = DocumentStage::complete;
    if (status == "P" || status == "A" || status == "R") stage = DocumentStage::preliminary;
    if (status == "C") stage = DocumentStage::corrected;
    if (status == "X" || status == "D" || status == "W") stage = DocumentStage::withdrawn;
    std::string number = number_in(3);
    if (number.empty()) number = number_in(2);
    if (!number.empty() && !component(4).empty()) number.append("/").append(component(4));
    begin_report(message, number, stage);
    return {};
  }

  Status end_report() {
    if (!text_) return {};
    HealthDocument document = std::exchange(document_, {});
    const std::string replaced = std::exchange(replaced_, {});
    document.text = text_->finish();
    const bool has_attachment = text_->has_attachment();
    if (document.text.empty() && text_->has_withdrawn() && !has_attachment) {
      document.stage = DocumentStage::withdrawn;
    } else if (document.stage == DocumentStage::complete && text_->has_corrected()) {
      document.stage = DocumentStage::corrected;
    }
    text_.reset();
    if (document.is_notice()) {
      if (!document.text.empty() || !has_number_) source_.report.count(withdrawn_documents);
      document.text.clear();
      return has_number_ ? held_.add(std::move(document)) : Status{};
    }
    if (document.text.empty()) {
      if (!has_attachment) ++source_.report.without_text;
      return {};
    }
    if (!has_number_) document.stage = DocumentStage::addendum;
    if (!replaced.empty() && replaced != document.id) {
      HIPPOCRYPT_TRY_VOID(held_.add(
          {.id = replaced, .patient = document.patient, .stage = DocumentStage::replaced}));
    }
    return held_.add(std::move(document));
  }

  Hl7Segments segments_;
  NoteSource& source_;
  HealthExport& held_;
  std::string decoded_;
  std::string_view segment_;  // as UTF-8
  std::optional<Hl7Message> message_;
  std::string continuation_;  // that the next message must name to continue this one
  PatientKey patient_ = unknown_patient;
  // The report that is being read:
  std::optional<Hl7ReportText> text_;
  HealthDocument document_;
  std::string replaced_;
  bool has_number_ = false;
};

}  // namespace

bool begins_hl7(std::string_view start) {
  if (start.starts_with('<')) return is_hl7_xml(start);
  // Comment lines may precede the first message.
  while (start.starts_with('#')) {
    start = after_spaces(start.substr(std::min(start.find_first_of("\r\n"), start.size())));
  }
  if (start.starts_with('\x0B')) start.remove_prefix(1);
  return is_hl7_header(start.substr(0, start.find_first_of("\r\n")));
}

Status read_hl7_notes(TextFile& file, NoteSource& source) {
  if (is_hl7_xml(file.start())) {
    return source.at(0, {Errc::unsupported,
                         "this is HL7 v2 in XML; export the messages in their usual encoding, "
                         "with | between the fields"});
  }
  source.name_fields({.text = "OBX-5", .patient = "PID-3", .note = "TXA-12 or OBR-3"});
  return Hl7Reader{file, source}.read();
}

}  // namespace hippocrypt::notes
