#pragma once
// The ways in which FHIR resources name a patient.

#include <cstdint>
#include <string_view>

#include "clinical/formats/fhir_resource.hpp"
#include "clinical/formats/patient_index.hpp"

namespace hippocrypt::notes {

/// Where a resource stands.
struct FhirPlace {
  std::string_view full_url = {};  ///< of its entry
  std::uint32_t scope = 0;         ///< its Bundle; 0: none
};

/// The parts of "https://server/fhir/Patient/17/_history/2". Server and type may be empty.
struct FhirUrl {
  std::string_view server = {}, type = {}, id = {};
};

FhirUrl split_fhir_url(std::string_view url);

/// Returns what a search such as "identifier=SYSTEM|VALUE" or "_id=17" asks for.
PatientIdentifier identifier_in_search(std::string_view query);

/// Records what a resource that is no document says about the references that lead to it.
void add_fhir_subject(const FhirResource& resource, const FhirPlace& place, PatientIndex& patients);

/// Returns the subject of a document.
PatientKey find_fhir_subject(const FhirResource& document, const FhirPlace& place,
                             PatientIndex& patients);

}  // namespace hippocrypt::notes
