#pragma once
// The documents of FHIR, HL7 v2 and CDA files wait here until all files have been read, because a
// later record may replace or withdraw one, hold its text or identify its patient.

#include <deque>
#include <map>
#include <vector>

#include "notes/reading/health/document_versions.hpp"
#include "notes/reading/health/fhir_extent.hpp"
#include "notes/reading/health/fhir_renderings.hpp"
#include "notes/reading/health/patient_index.hpp"
#include "notes/reading/sources.hpp"

namespace hippocrypt::notes {

inline constexpr Finding incomplete_export{
    "incomplete_export",
    "signs that the export is incomplete, such as a missing page, file, result or batch trailer",
    true};

class HealthExport {
 public:
  explicit HealthExport(bool has_first_rules) : patients{has_first_rules} {}
  /// Returns the export of a source and tells it that the current file begins.
  static HealthExport& begin_file(NoteSource& source);

  /// Adds a record, whose text may lie in other resources. Errors: limit_exceeded (max_notes).
  Status add(HealthDocument document, FhirRenderings renderings = {});
  std::size_t size() const { return documents_.size(); }

  /// Errors: invalid_config (a doubt about the patient), limit_exceeded, those of add_note.
  Status hand_over(NoteSource& source);

  PatientIndex patients;
  FhirBinaries binaries;
  FhirExtent extent;

 private:
  Status resolve_links(NoteSource& source);
  Status settle_patients(NoteSource& source);
  Status add_results(NoteSource& source);
  void leave_out_copies(NoteFileReport& report);
  Status hand_over(HealthDocument& document, NoteSource& source) const;

  std::deque<HealthDocument> documents_;
  std::map<std::size_t, FhirRenderings> linked_;  // by the document's position
  std::vector<FileContext> files_;
};

/// Reads what the manifest of a FHIR bulk export lists. A file of another kind changes nothing.
Status read_fhir_manifest(const InputFile& input, NoteSource& source);

}  // namespace hippocrypt::notes
