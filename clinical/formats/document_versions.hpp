#pragma once
// Decides which documents are current, whatever their format and the order of their records.

#include <cstdint>
#include <deque>
#include <string>
#include <string_view>

#include "base/parse.hpp"
#include "clinical/formats/attachment.hpp"
#include "clinical/formats/patient_index.hpp"
#include "task/notes/note_report.hpp"

namespace hippocrypt::notes {

/// What a record says about its document.
enum class DocumentStage : std::uint8_t {
  preliminary,
  complete,
  corrected,
  addendum,   ///< adds to the document with its ID and replaces nothing
  withdrawn,  ///< has no text, and says that the document is cancelled, obsolete or wrong
};

/// The whole identifier of a document. The numbers are hashes, and 0 where nothing is stated.
struct DocumentName {
  std::string value = {};
  std::size_t universal = 0, local = 0;  ///< the authority's OID, and its name or server
  std::size_t sender = 0;                ///< stands in for a missing authority

  bool has_authority() const { return universal != 0 || local != 0; }
  /// Returns whether the most reliable part that both names state is equal.
  bool has_issuer_of(const DocumentName& other) const {
    if (universal != 0 && other.universal != 0) return universal == other.universal;
    return local != 0 && other.local != 0 ? local == other.local : sender == other.sender;
  }
};

/// Returns the number, or 0 if the text is none.
inline std::uint32_t whole_number(std::string_view text) {
  return parse_number<std::uint32_t>(text).value_or(0);
}

inline std::size_t hash_of_name(std::string_view name) {
  return name.empty() ? 0 : std::hash<std::string_view>{}(name);
}

/// A stretch of a document's text that a later record can change by itself.
struct DocumentPart {
  std::string label = {};
  std::size_t key = 0;  ///< is common to the lines of one observation
  std::size_t begin = 0, size = 0;
  std::uint32_t number = 0;  ///< within its record
  DocumentStage stage = DocumentStage::complete;
  bool needs_label = false, is_line = false;
};

/// A version of a document, or a notice about one.
struct HealthDocument {
  std::string id = {};     ///< of the note
  DocumentName name = {};  ///< is common to all versions; without one, there are none
  std::vector<std::string> aliases = {};  ///< further values by which others name this record
  std::vector<DocumentName> replaces = {};
  std::string text = {};
  std::vector<DocumentPart> parts = {};
  std::int64_t version = 0, changed = 0, sent = 0;  ///< a number and two times; 0: unknown
  std::size_t line = 0;
  PatientKey patient = unknown_patient;
  std::uint32_t person = 0;  ///< is equal where the patient's final ID is
  std::uint32_t file = 0, scope = 0;
  Attachment::Kind kind = Attachment::Kind::plain;
  DocumentStage stage = DocumentStage::complete;
  bool may_be_partial = false;  ///< parts that it does not name may still hold
  bool may_be_copy = false;     ///< a DiagnosticReport, which often repeats a DocumentReference
  bool is_result = false;       ///< an Observation or a Binary, which is no note by itself
  bool is_left_out = false;

  bool is_notice() const { return stage == DocumentStage::withdrawn; }
};

inline constexpr Finding withdrawn_documents{
    "withdrawn_documents", "left out, as entered in error, cancelled or deleted", true};

/// Returns a time of HL7 (20240131160000+0100) or of FHIR (2024-01-31T16:00:00Z) as milliseconds
/// that keep its order, or 0 if it is none.
std::int64_t version_of_time(std::string_view time);

/// Leaves out and counts what is replaced or withdrawn, and completes partial corrections. Returns
/// false if a text stays under two patients because nothing orders them.
bool keep_current_versions(std::deque<HealthDocument>& documents, bool has_first_rules,
                           NoteFileReport& report);

}  // namespace hippocrypt::notes
