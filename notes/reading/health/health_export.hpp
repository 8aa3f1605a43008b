#pragma once
// The documents of FHIR, HL7 v2 and CDA files wait here until all files have been read, because a
// later record may replace or withdraw one, hold its text or identify its patient.

#include <deque>
#include <utility>
#include <vector>

#include "notes/reading/health/document_versions.hpp"
#include "notes/reading/health/fhir_renderings.hpp"
#include "notes/reading/health/patient_index.hpp"
#include "notes/reading/sources.hpp"

namespace hippocrypt::notes {

class HealthExport {
 public:
  /// Returns the export of a source and tells it that the current file begins.
  static HealthExport& begin_file(NoteSource& source);

  /// Adds a document or a notice. Errors: limit_exceeded (max_notes).
  Status add(HealthDocument document);
  /// Adds a document whose text may lie in a Binary resource. Errors: the same.
  Status add(HealthDocument document, FhirRenderings renderings);

  /// Errors: invalid_config (a doubt about the patient), limit_exceeded, those of add_note.
  Status hand_over(NoteSource& source);

  PatientIndex patients;
  FhirBinaries binaries;

 private:
  Status resolve_links(NoteSource& source);
  Status settle_patients(NoteSource& source);
  void settle_versions(NoteFileReport& report);
  Status hand_over(HealthDocument& document, NoteSource& source) const;

  std::deque<HealthDocument> documents_;
  std::deque<std::pair<std::size_t, FhirRenderings>> linked_;  // by the document's position
  std::vector<FileContext> files_;
};

}  // namespace hippocrypt::notes
