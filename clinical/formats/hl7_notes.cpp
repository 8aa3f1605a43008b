// Notes from HL7 v2 messages: one for each document of an MDM and each order of an ORU.

#include <algorithm>
#include <optional>

#include "base/text.hpp"
#include "base/trim.hpp"
#include "base/utf8.hpp"
#include "clinical/formats/attachment.hpp"
#include "clinical/formats/health_export.hpp"
#include "clinical/formats/hl7_report.hpp"
#include "task/notes/reading/clinical_readers.hpp"
#include "task/notes/reading/xml_reader.hpp"
#include "task/notes/words.hpp"

namespace hippocrypt::notes {
namespace {

constexpr Finding other_hl7_messages{"other_messages",
                                     "left out, HL7 messages other than MDM and ORU", true};

bool is_hl7_xml(std::string_view start) {
  return !xml_root_name(start).empty() && start.find("<MSH.1>") != start.npos;
}

/// Returns the identifiers in a field such as PID-3, under the name or the OID of their authority.
std::vector<PatientIdentifier> read_hl7_identifiers(std::string_view field, const Hl7Syntax& syntax,
                                                    bool by_oid = false) {
  std::vector<PatientIdentifier> identifiers;
  if (by_oid && field.find(syntax.subcomponent) == field.npos) return identifiers;
  while (!field.empty()) {
    const std::string_view one = cut_at(field, syntax.repetition);
    const std::string_view value = without_outer_spaces(hl7_part(one, syntax.component, 0));
    if (value.empty()) continue;
    const std::string_view assigner = hl7_part(one, syntax.component, 3);
    std::string authority = upper(without_outer_spaces(hl7_part(assigner, syntax.subcomponent, 0)));
    if (authority.empty() || by_oid) authority = hl7_part(assigner, syntax.subcomponent, 1);
    if (authority.empty() && by_oid) continue;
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
  std::size_t sender = 0;
  bool has_report = false, begins_with_specimen = false;

  bool is_document() const { return type == "MDM"; }
  bool is_result() const { return type == "ORU" || type == "OUL" || type == "ORF"; }
};

/// What an ORC segment says about the OBR segment after it.
struct Hl7Order {
  DocumentName placed = {}, filled = {};
  bool is_cancelled = false;
};

class Hl7Reader {
 public:
  Hl7Reader(TextFile& file, NoteSource& source)
      : segments_{file, source}, source_{source}, held_{HealthExport::begin_file(source)} {}

  Status read() {
    for (bool is_more = true; is_more;) {
      const Result<bool> has_segment = segments_.next();
      if (!has_segment) return source_.at(segments_.lines(), has_segment.error());
      is_more = has_segment.value();
      const Status status = is_more ? take_segment() : end_message();
      if (!status) return source_.at(segments_.line(), status.error());
    }
    if (!open_batches_.empty() || !continuation_.empty()) source_.report.count(incomplete_export);
    source_.report.lines += segments_.lines();
    return {};
  }

 private:
  using enum DocumentStage;
  const Hl7Syntax& syntax() const { return segments_.syntax(); }
  std::string_view field(std::size_t number) const {
    return without_outer_spaces(hl7_part(segment_, syntax().field, number));
  }
  std::string_view component(std::size_t number, std::size_t part = 0) const {
    return hl7_part(field(number), syntax().component, part);
  }
  /// Returns a document's number, which some systems put into a later component, and its issuer.
  DocumentName name_in(std::size_t number) const {
    std::string_view rest = field(number);
    rest.remove_prefix(std::min(rest.find_first_not_of(syntax().component), rest.size()));
    const auto part = [&](std::size_t i) { return hl7_part(rest, syntax().component, i); };
    return {std::string{part(0)}, hash_of_name(part(2)), hash_of_name(upper(part(1))),
            message_.sender};
  }

  /// Returns the patient of the first of these fields that names one, and reports the others.
  PatientKey patient_in(std::initializer_list<std::size_t> numbers) {
    PatientKey patient = unknown_patient;
    for (const std::size_t number : numbers) {
      auto others = read_hl7_identifiers(field(number), syntax());
      if (patient == unknown_patient && (number < 4 || !has_first_rules_))
        patient = held_.patients.choose(std::exchange(others, {}));
      for (const auto& other : others) held_.patients.identify(patient, other);
      others = read_hl7_identifiers(field(number), syntax(), true);
      for (const auto& other : others) held_.patients.identify(patient, other);
    }
    return patient;
  }

  /// Checks that each batch and each file has its trailer, and as many members as that states.
  void count_member(std::string_view name) {
    if (name == "MSH" && open_batches_.contains('B')) ++open_batches_['B'];
    if (name == "BHS" && open_batches_.contains('F')) ++open_batches_['F'];
    if (!name.ends_with('S') || !has_word("BHS FHS BTS FTS", name)) return;
    const auto batch = open_batches_.extract(name[0]);
    if (name[1] == 'H') open_batches_[name[0]] = 0;
    if (batch && (name[1] == 'H' || whole_number(field(1)) > std::max(batch.mapped(), 1U)))
      source_.report.count(incomplete_export);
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
    HIPPOCRYPT_TRY(decoded_, decode_part(bytes, syntax().charset, decoding_of(source_.options())));
    segment_ = decoded_;
    return {};
  }

  Status take_segment() {
    HIPPOCRYPT_TRY_VOID(decode_segment());
    const std::string_view name = segment_.substr(0, 3);
    const auto link = [this](auto... evidence) { held_.patients.link(patient_, evidence...); };
    count_member(name);
    if (name == "MSH") return begin_message();
    if (name == "PID") return begin_patient();
    if (name == "EVN" && message_.event.empty() && !has_first_rules_) message_.event = field(1);
    if (name == "DSC") continuation_ = field(1);
    // Where only an account or a visit moves, the two may be different people.
    if (name == "MRG") link(patient_in({1, 4, 2}), !has_word("A43 A44 A45", message_.event), 1);
    if (name == "PD1") link(patient_in({10}), false, 2);
    if (!message_.is_document() && !message_.is_result()) return {};
    if (name == "ORC" && message_.is_result()) return take_order();
    if (name == (message_.is_result() ? "OBR" : "TXA")) HIPPOCRYPT_TRY_VOID(end_report());
    if (name == "TXA" && message_.is_document()) begin_document();
    if (name == "OBR" && message_.is_result()) begin_result();
    if ((name == "SPM" || name == "SAC") && message_.type == "OUL" && !has_first_rules_) {
      message_.begins_with_specimen |= !message_.has_report;
      if (message_.begins_with_specimen) return end_report();
    }
    if (message_.begins_with_specimen && !text_ && name == "OBX") return hold_for_order();
    if (name == "OBX" && !text_) begin_report({}, complete);
    if (name == "OBX" && text_) text_->add_observation(segment_, syntax());
    if (name == "NTE" && text_) text_->add_comment(segment_, syntax());
    return {};
  }

  Status hold_for_order() {
    specimen_bytes_ += sizeof(std::string) + segment_.size();
    if (specimen_bytes_ > max_attachment_bytes) {
      return Error{Errc::limit_exceeded,
                   "the OBX segments before an order take more than 128 MiB; export the messages "
                   "without their images"};
    }
    specimen_.emplace_back(segment_);
    return {};
  }

  Status begin_message() {
    const std::string pointer = std::exchange(continuation_, {});
    if (!pointer.empty() && field(13) == pointer) return {};
    if (!pointer.empty()) source_.report.count(incomplete_export);
    order_ = {};
    HIPPOCRYPT_TRY_VOID(end_message());
    message_ = {upper(component(8)), upper(component(8, 1)), std::string{field(9)},
                version_of_time(component(6)),
                hash_of_name(component(2)) * 31 + hash_of_name(component(3))};
    patient_ = unknown_patient;
    return {};
  }

  Status end_message() {
    if (!specimen_.empty()) begin_report({}, complete);
    HIPPOCRYPT_TRY_VOID(end_report());
    if (message_.has_report) return {};
    const bool may_have_text = message_.is_document() || message_.is_result();
    if (may_have_text) ++source_.report.without_text;
    if (!may_have_text) source_.report.count(other_hl7_messages);
    return {};
  }

  Status begin_patient() {
    if (!specimen_.empty()) begin_report({}, complete);
    const PatientKey before = std::exchange(patient_, patient_in({3, 2, 4}));
    held_.patients.identify(patient_,
                            {IdentifierKind::social_security, "SSN", std::string{component(19)}});
    held_.patients.identify(patient_, {IdentifierKind::other, std::string{component(20, 1)},
                                       std::string{component(20)}});
    if (message_.event == "A24") held_.patients.link(before, patient_, true);
    if (message_.event == "A37") held_.patients.dispute(patient_);
    return end_report();
  }

  Status take_order() {
    if (has_first_rules_) return end_report();
    order_ = {name_in(2), name_in(3), has_word("CA CR OC", field(1)) || field(5) == "CA"};
    // Only these events put the ORC between its OBR and the results.
    if (!text_ || !has_word("R22 R23 R24", message_.event)) return end_report();
    if (std::exchange(order_, {}).is_cancelled) document_.stage = withdrawn;
    return {};
  }

  void begin_report(DocumentName name, DocumentStage stage) {
    message_.has_report = true;
    document_ = {.id = name.value.empty() ? message_.id : name.value,
                 .name = std::move(name),
                 .sent = message_.time,
                 .line = segments_.line(),
                 .patient = patient_,
                 .stage = stage,
                 .may_be_partial = message_.is_result()};
    text_.emplace("message " + message_.id, source_);
    specimen_bytes_ = 0;
    for (const auto& obx : std::exchange(specimen_, {}))
      text_->add_observation(obx, syntax(), true);
  }

  void begin_document() {
    const std::string& event = message_.event;
    DocumentName name = name_in(field(12).empty() && !has_first_rules_ ? 16 : 12),
                 parent = name_in(13);
    const bool has_parent = !parent.value.empty() && parent.value != name.value;
    const bool is_draft =
        has_word(has_first_rules_ ? "DI IP IN PA" : "DI DO IP IN PA", component(17));
    DocumentStage stage = is_draft ? preliminary : complete;
    if (has_word("T04 T08 T10", event) && (!is_draft || has_first_rules_)) stage = corrected;
    // An addendum with a number of its own is a document like any other.
    if (event == "T06" && (!has_parent || has_first_rules_)) stage = addendum;
    if (event == "T11" || has_word("CA OB", component(19))) stage = withdrawn;
    begin_report(std::move(name), stage);
    if (has_parent && has_word(has_first_rules_ ? "T10" : "T09 T10", event))
      document_.replaces = {parent};
  }

  void begin_result() {
    const std::string_view status = hl7_status(component(25), has_first_rules_);
    DocumentStage stage = status == "C" ? corrected : complete;
    if (has_word(has_first_rules_ ? "P A R" : "P A R I S O M N", status)) stage = preliminary;
    auto [placed, name, is_cancelled] = std::exchange(order_, {});
    if (is_cancelled || has_word("X D W", status)) stage = withdrawn;
    if (!field(2).empty()) placed = name_in(2);
    if (!field(3).empty()) name = name_in(3);
    for (std::string* number : {&name.value, &placed.value}) {
      if (!number->empty()) append_line(*number, component(4), "/");
    }
    const bool is_filled = !name.value.empty();
    begin_report(is_filled ? name : placed, stage);
    if (has_first_rules_ || document_.name.value.empty()) return;
    // Documents, fillers and placers each have their own numbers. OBR-26 tells child results apart.
    document_.name.value.append(is_filled ? "|F" : "|P").append(field(26));
    if (is_filled && !placed.value.empty()) document_.aliases = {placed.value + "|P"};
    document_.changed = version_of_time(component(22));
  }

  Status end_report() {
    if (!text_) return {};
    HealthDocument document = std::exchange(document_, {});
    text_->finish(document);
    const bool has_attachment = text_->has_attachment();
    text_.reset();
    if (document.is_notice()) {
      if (!document.text.empty() || document.name.value.empty())
        source_.report.count(withdrawn_documents);
      document.text.clear();
      document.parts.clear();
    } else if (document.text.empty() && !has_attachment) {
      ++source_.report.without_text;
      document.may_be_partial = true;
      if (document.parts.empty()) document.name = {};  // A mere notification is no version.
    }
    if (has_first_rules_ && document.text.empty()) document.replaces.clear();
    return held_.add(std::move(document));
  }

  Hl7Segments segments_;
  NoteSource& source_;
  HealthExport& held_;
  bool has_first_rules_ = source_.options().has_first_rules();
  std::map<char, unsigned> open_batches_;  // their members, by the letter of BHS or FHS
  std::string decoded_;
  std::string_view segment_;                // as UTF-8
  Hl7Message message_{.has_report = true};  // Before the first message, none is missing.
  std::string continuation_;                // that the next message must name to continue this one
  PatientKey patient_ = unknown_patient;
  // The report that is being read:
  std::optional<Hl7ReportText> text_;
  HealthDocument document_;
  Hl7Order order_;
  std::vector<std::string> specimen_;  // its OBX segments, which wait for their order
  std::size_t specimen_bytes_ = 0;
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
