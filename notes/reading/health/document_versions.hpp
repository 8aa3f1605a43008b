#pragma once
// Decides which of one patient's documents are current.

#include <cstdint>
#include <span>
#include <string>
#include <string_view>

#include "notes/note_report.hpp"
#include "notes/reading/health/patient_index.hpp"

namespace hippocrypt::notes {

/// What a record says about its document. Within one version, a later stage prevails.
enum class DocumentStage : std::uint8_t {
  preliminary,
  complete,
  corrected,
  addendum,   ///< adds to the document with its ID and replaces nothing
  replaced,   ///< has no text, and says that another document takes the place of this one
  withdrawn,  ///< has no text, and says that the document is cancelled or wrong
};

/// A version of a document, or a notice about one.
struct HealthDocument {
  std::string id = {};
  std::string series = {};  ///< is common to all versions where `id` is not
  std::string text = {};
  std::int64_t version = 0;  ///< a number or a time; 0: unknown
  std::size_t line = 0;
  PatientKey patient = unknown_patient;
  std::uint32_t file = 0;
  DocumentStage stage = DocumentStage::complete;
  bool may_be_copy = false;  ///< a DiagnosticReport, which often repeats a DocumentReference
  bool is_left_out = false;

  bool is_notice() const { return stage >= DocumentStage::replaced; }
};

inline constexpr Finding withdrawn_documents{
    "withdrawn_documents", "left out, as entered in error, cancelled or deleted", true};

/// Returns a time of HL7 (20240131160000+0100) or of FHIR (2024-01-31T16:00:00Z) as milliseconds
/// that keep its order, or 0 if it is none.
std::int64_t version_of_time(std::string_view time);

/// Marks notices, earlier versions, withdrawn documents and copies as left out and counts them.
/// The others get distinct IDs. `documents` are those of one patient, in the order of the export.
void keep_current_versions(std::span<HealthDocument* const> documents, NoteFileReport& report);

}  // namespace hippocrypt::notes
