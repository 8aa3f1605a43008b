#pragma once
// The documents of FHIR, HL7 v2 and CDA files wait here until all files have been read, because a
// later record may replace or withdraw one, hold its text or identify its patient.

#include <deque>
#include <map>
#include <set>

#include "clinical/formats/document_versions.hpp"
#include "clinical/formats/patient_index.hpp"
#include "task/notes/reading/sources.hpp"

namespace hippocrypt::notes {

inline constexpr Finding incomplete_export{
    "incomplete_export",
    "signs that the export is incomplete, such as a missing page, file or batch trailer", true};

/// What the text of a FHIR document is made of. The results stand in where no attachment has text.
struct FhirContent {
  std::string name = {}, conclusion = {};
  std::vector<Attachment> attachments = {};
  std::vector<DocumentName> links = {}, results = {};  ///< a link for each linked attachment
};

class HealthExport {
 public:
  explicit HealthExport(bool has_first_rules) : patients{has_first_rules} {}
  /// Returns the export of a source and tells it that the current file begins.
  static HealthExport& begin_file(NoteSource& source);

  /// Adds a record, whose text may lie in other resources. Errors: limit_exceeded (max_notes),
  /// and `wrong_encoding`.
  Status add(HealthDocument document, FhirContent content = {});

  /// Errors: invalid_config (a doubt about the patient), limit_exceeded, those of add_note.
  Status hand_over(NoteSource& source);

  PatientIndex patients;
  std::optional<Error> wrong_encoding;   ///< of an attachment, or of the escapes in a field
  std::vector<std::uint32_t> scopes{0};  ///< the parent of each Bundle and each container
  /// By page, resource type and so on: how many the export announces, and how many it holds.
  std::map<std::string, std::pair<std::size_t, std::size_t>> extent;

 private:
  std::vector<std::size_t> find(const DocumentName& name, const HealthDocument& from);
  std::string rendering(const HealthDocument& document, FhirContent& content, NoteSource& source);
  std::string linked_text(const HealthDocument& document, FhirContent& content, NoteSource& source);
  Status resolve_links(NoteSource& source);
  Status settle_patients(NoteSource& source);
  void leave_out_copies(NoteFileReport& report);

  std::deque<HealthDocument> documents_;
  std::map<std::size_t, FhirContent> linked_;  // by the document's position
  std::vector<FileContext> files_;
  std::multimap<std::pair<std::string_view, std::uint32_t>, std::size_t> results_;  // in a scope
  std::size_t allowance_ = max_attachment_bytes;  // for copies of results
};

}  // namespace hippocrypt::notes
