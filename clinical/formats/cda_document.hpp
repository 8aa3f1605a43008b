#pragma once
// The parts of a CDA document that make a note: its patient, its IDs and its narrative.

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "clinical/formats/attachment.hpp"
#include "clinical/formats/patient_index.hpp"
#include "hippocrypt/result.hpp"

namespace hippocrypt::notes {

/// The text element of a nonXMLBody.
struct CdaBody {
  std::string media_type = {}, content = {}, link = {};
  bool is_base64 = false, is_compressed = false;
};

struct CdaDocument {
  std::string id = {}, set_id = {}, status = {};
  std::vector<std::string> replaced_ids = {};
  std::vector<PatientIdentifier> person_ids = {};
  bool is_addendum = false;
  std::int64_t version = 0;
  std::vector<std::vector<PatientIdentifier>> patients = {};  ///< of each recordTarget
  std::string narrative = {};  ///< titles and texts of the sections; empty without any text
  std::optional<CdaBody> body = {};
};

/// Reads a document in UTF-8, or a section by itself. `line` receives the line of an error.
/// Errors: mismatch (other XML), those of XmlReader.
Result<CdaDocument> parse_cda(const std::string& text, std::size_t& line);

/// Returns the content of a nonXMLBody.
Attachment read_cda_body(const CdaBody& body, NoteSource& source);

}  // namespace hippocrypt::notes
