#pragma once
// The members of FHIR resources that notes and their patients are made of.

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "clinical/formats/json_cursor.hpp"
#include "clinical/formats/patient_index.hpp"

namespace hippocrypt::notes {

struct FhirReference {
  std::string url = {}, type = {};
  PatientIdentifier identifier = {};
};

/// An element of `relatesTo`, `link` or `item`.
struct FhirRelation {
  std::string code = {};  ///< "replaces"; each code of a concept follows a space
  FhirReference target = {};
};

struct FhirAttachment {
  std::string media_type = {}, data = {}, url = {};
  bool has_data = false, is_too_large = false;
};

struct FhirResource {
  std::string type = {}, id = {}, status = {}, document_status = {};
  std::string version = {}, last_updated = {}, conclusion = {}, total = {};
  std::string label = {}, value = {}, flag = {}, details = {};  ///< of an Observation or a report
  FhirReference subject = {};
  std::string golden_patient = {};  ///< the URL of the server's master record for the subject
  std::vector<FhirAttachment> attachments = {};
  FhirAttachment binary = {};  ///< of a Binary
  std::vector<PatientIdentifier> identifiers = {};
  std::vector<FhirRelation> related = {};
  std::vector<FhirReference> results = {};
  std::vector<FhirResource> contained = {};
  std::size_t line = 0;
  bool is_incomplete = false;

  bool is_document() const { return type == "DocumentReference" || type == "DiagnosticReport"; }
  bool is_person() const { return type == "Patient" || type == "Person" || type == "Linkage"; }
  /// Returns an Observation as "name: value", with its components and notes, or a report's codes.
  std::string result_text() const;
};

/// Takes the value of the member `key` into the resource, if needed. Members come in any order.
void read_fhir_member(JsonCursor& json, std::string_view key, FhirResource& resource);

/// Returns an identifier's system as CDA and HL7 v2 would spell it.
std::string authority_of_system(std::string_view system);

}  // namespace hippocrypt::notes
