// Notes from CDA documents, one a file.

#include <fmt/format.h>

#include "base/text.hpp"
#include "clinical/formats/cda_document.hpp"
#include "clinical/formats/health_export.hpp"
#include "task/notes/note_line.hpp"
#include "task/notes/reading/clinical_readers.hpp"
#include "task/notes/reading/xml_reader.hpp"
#include "task/notes/words.hpp"

namespace hippocrypt::notes {
namespace {

PatientKey patient_of_cda(const CdaDocument& document, PatientIndex& patients) {
  PatientKey patient = unknown_patient;
  for (const auto& identifiers : document.patients) {
    const PatientKey next = patients.choose(identifiers);
    if (patient != unknown_patient && next != patient) return not_a_patient;
    patient = next;
  }
  for (const auto& identifier : document.person_ids) patients.identify(patient, identifier);
  return patient;
}

Status take_cda(CdaDocument& cda, NoteSource& source) {
  source.name_fields({.text = "the narrative",
                      .patient = cda.patients.empty() ? "" : "recordTarget",
                      .note = cda.id.empty() ? "" : "id"});
  HealthExport& held = HealthExport::begin_file(source);
  const bool has_first_rules = source.options().has_first_rules();
  if (has_first_rules) cda.status.clear();
  const bool is_void = has_word("nullified obsolete cancelled aborted", cda.status);
  const bool is_apart =
      cda.set_id.empty() || (cda.is_addendum && !has_first_rules) || (is_void && cda.version == 0);
  HealthDocument document{.id = cda.id,
                          .name = {is_apart ? cda.id : cda.set_id},
                          .aliases = {cda.id},
                          .text = std::move(cda.narrative),
                          .version = cda.version,
                          .patient = patient_of_cda(cda, held.patients)};
  if (cda.status == "new" || cda.status == "active") document.stage = DocumentStage::preliminary;
  if (is_void) {
    document.stage = DocumentStage::withdrawn;
    document.text.clear();
    source.report.count(withdrawn_documents);
  } else if (cda.body) {
    Attachment body = read_cda_body(*cda.body, source);
    report_attachment(body, "document " + cda.id, source);
    document.text = body.has_text() ? std::move(body.text) : "";
    if (is_blank(document.text) && body.has_text()) ++source.report.without_text;
  } else if (is_blank(document.text)) {
    ++source.report.without_text;
  }
  if (has_first_rules && is_blank(document.text)) return {};
  for (const std::string& id : cda.replaced_ids) {
    if (!id.empty()) document.replaces.push_back({id});
  }
  return held.add(std::move(document));
}

}  // namespace

bool begins_cda(std::string_view start) {
  const std::string_view root = xml_root_name(start);
  if (root == "ClinicalDocument") return true;
  if (root == "section") {
    return start.find("templateId") != start.npos || start.find("urn:hl7-org:v3") != start.npos;
  }
  // A comment may be longer than the start of the file, and then only the reader finds the root.
  const std::size_t comment = start.rfind("<!--");
  return root.empty() && start.starts_with("<?xml") && comment != start.npos &&
         start.find("-->", comment) == start.npos;
}

Status read_cda_notes(TextFile& file, NoteSource& source) {
  std::string bytes;
  for (bool is_more = true; is_more;) {
    HIPPOCRYPT_TRY(is_more, file.read_piece(bytes));
    if (bytes.size() <= max_attachment_bytes) continue;
    return source.at(0, {Errc::limit_exceeded,
                         fmt::format("the document is larger than {} bytes; export it without its "
                                     "images",
                                     max_attachment_bytes)});
  }
  source.report.lines += static_cast<std::size_t>(std::ranges::count(bytes, '\n'));
  if (const std::string declared = declared_encoding(bytes);
      !file.is_decoded() && !declared.empty()) {
    Result<std::string> text = decode_part(bytes, declared, decoding_of(source.options()));
    if (!text) return source.at(0, text.error());
    bytes = *std::move(text);
  }
  std::size_t line = 0;
  Result<CdaDocument> document = parse_cda(bytes, line);
  if (!document) {
    const Error& error = document.error();
    return source.at(line,
                     {error.code == Errc::mismatch ? Errc::unsupported : error.code, error.detail});
  }
  return source.at(0, take_cda(*document, source));
}

}  // namespace hippocrypt::notes
