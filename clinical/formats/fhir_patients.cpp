#include "clinical/formats/fhir_patients.hpp"

#include "base/percent_encoding.hpp"
#include "base/text.hpp"

namespace hippocrypt::notes {
namespace {

PatientIdentifier fhir_resource_identifier(std::string_view server, std::string_view id) {
  return {IdentifierKind::resource, lower(server), std::string{id}};
}

/// Returns the key of "urn:uuid:...", which its Bundle may give a meaning of its own.
PatientKey add_fhir_urn(std::string_view urn, std::uint32_t scope, PatientIndex& patients) {
  return patients.add(fhir_resource_identifier("", urn.substr(urn.rfind(':') + 1)), scope);
}

PatientKey patient_of_fhir_url(std::string_view url, const FhirPlace& place,
                               PatientIndex& patients) {
  if (url.starts_with("urn:")) return add_fhir_urn(url, place.scope, patients);
  std::string_view query = url;
  const FhirUrl parts = split_fhir_url(cut_at(query, '?'));
  if (parts.id == "Patient") return patients.add(identifier_in_search(query));
  if (parts.type != "Patient" && (!parts.type.empty() || !query.empty())) return not_a_patient;
  const std::string_view server =
      parts.server.empty() ? split_fhir_url(place.full_url).server : parts.server;
  return patients.add(fhir_resource_identifier(server, parts.id));
}

PatientKey add_fhir_role(const FhirUrl& url, PatientIndex& patients) {
  if (url.id.empty()) return unknown_patient;
  return patients.add(
      fhir_resource_identifier(url.server, std::string{url.type}.append("/").append(url.id)));
}

/// Links all whom a Patient, a Person or a Linkage names with `own`, or else with each other.
PatientKey link_fhir_person(PatientKey own, const FhirResource& resource, const FhirPlace& place,
                            PatientIndex& patients) {
  for (const auto& [assurance, target] : resource.related) {
    PatientKey other = patient_of_fhir_url(target.url, place, patients);
    const int since = other > not_a_patient && resource.type == "Patient" ? 1 : 2;
    // Two patients may be linked through a RelatedPerson or a Person.
    if (other == not_a_patient) other = add_fhir_role(split_fhir_url(target.url), patients);
    if (other == unknown_patient) other = patients.add(target.identifier);
    if (own == unknown_patient) own = other;
    // Unrelated resources may give the same id to what they contain.
    const bool is_weak =
        assurance == "level1" || assurance == "level2" || target.url.starts_with('#');
    patients.link(own, other, !is_weak, since);
  }
  for (const PatientIdentifier& identifier : resource.identifiers) {
    const bool is_record =
        resource.type == "Patient" && identifier.kind == IdentifierKind::medical_record;
    patients.identify(own, identifier, is_record ? 1 : 2);
  }
  return own;
}

PatientKey patient_contained_in(const FhirResource& document, std::string_view id,
                                const FhirPlace& place, PatientIndex& patients) {
  for (const FhirResource& inner : document.contained) {
    // The id of a contained resource means nothing outside its container.
    if (inner.type != "Patient" || inner.id != id) continue;
    return link_fhir_person(patients.choose(inner.identifiers), inner, place, patients);
  }
  return not_a_patient;
}

/// Returns the key of a Patient resource: its id, or else its best identifier, or its entry.
PatientKey key_of_fhir_patient(const FhirResource& resource, const FhirPlace& place,
                               PatientIndex& patients) {
  const FhirUrl entry = split_fhir_url(place.full_url);
  const std::string_view id =
      resource.id.empty() && entry.type == "Patient" ? entry.id : resource.id;
  if (!id.empty()) return patients.add(fhir_resource_identifier(entry.server, id));
  const PatientKey chosen = patients.choose(resource.identifiers);
  if (chosen != unknown_patient || !place.full_url.starts_with("urn:")) return chosen;
  return add_fhir_urn(place.full_url, 0, patients);
}

void add_fhir_patient(const FhirResource& resource, const FhirPlace& place,
                      PatientIndex& patients) {
  const PatientKey patient = key_of_fhir_patient(resource, place, patients);
  if (patient == unknown_patient) return;
  patients.mark_described(patient);
  if (place.full_url.starts_with("urn:")) {
    patients.refer(add_fhir_urn(place.full_url, place.scope, patients), patient);
    patients.refer(add_fhir_urn(place.full_url, 0, patients), patient);
  } else if (split_fhir_url(place.full_url).type == "Patient") {
    patients.refer(patient_of_fhir_url(place.full_url, place, patients), patient);
  }
  for (const PatientIdentifier& identifier : resource.identifiers) {
    if (identifier.kind == IdentifierKind::shared) continue;
    patients.refer(patients.add(identifier), patient);
    if (identifier.kind != IdentifierKind::medical_record) continue;
    patients.refer(patients.add({.value = identifier.value}), patient);
  }
  link_fhir_person(patient, resource, place, patients);
}

}  // namespace

PatientIdentifier identifier_in_search(std::string_view query) {
  while (!query.empty()) {
    std::string_view raw = cut_at(query, '&');
    const std::string_view name = cut_at(raw, '=');
    const Result<std::string> decoded = percent_decoded(raw);
    std::string_view value = decoded ? std::string_view{decoded.value()} : raw;
    if (name == "_id") return fhir_resource_identifier("", value);
    if (name != "identifier") continue;
    const std::string_view system = value.find('|') == value.npos ? "" : cut_at(value, '|');
    return {.authority = authority_of_system(system), .value = std::string{value}};
  }
  return {};
}

FhirUrl split_fhir_url(std::string_view url) {
  url = url.substr(0, url.find("/_history/"));
  const auto take_last = [&url] {
    const std::size_t slash = url.rfind('/');
    const std::string_view part = url.substr(slash + 1);
    url = url.substr(0, slash == url.npos ? 0 : slash);
    return part;
  };
  FhirUrl parts;
  if (url.ends_with('/')) url.remove_suffix(1);
  parts.id = take_last();
  parts.type = take_last();
  const std::size_t scheme = url.find("://");
  parts.server = url.substr(scheme == url.npos ? 0 : scheme + 3);
  return parts;
}

void add_fhir_subject(const FhirResource& resource, const FhirPlace& place,
                      PatientIndex& patients) {
  const std::string& type = resource.type;
  if (type == "Patient") return add_fhir_patient(resource, place, patients);
  if (resource.is_person()) {
    const FhirUrl own{split_fhir_url(place.full_url).server, type, resource.id};
    link_fhir_person(add_fhir_role(own, patients), resource, place, patients);
  }
  if (type != "Group" && type != "Device" && type != "Location" && type != "Practitioner") return;
  if (!place.full_url.starts_with("urn:")) return;
  patients.refer(add_fhir_urn(place.full_url, place.scope, patients), not_a_patient);
}

PatientKey find_fhir_subject(const FhirResource& document, const FhirPlace& place,
                             PatientIndex& patients) {
  const FhirReference& subject = document.subject;
  if (!subject.type.empty() && !subject.type.ends_with("Patient")) return not_a_patient;
  const std::string_view url = subject.url;
  const PatientKey patient = url.starts_with('#')
                                 ? patient_contained_in(document, url.substr(1), place, patients)
                                 : patient_of_fhir_url(url, place, patients);
  const PatientKey identified = patients.add(subject.identifier);
  if (patient == unknown_patient) return identified;
  patients.identify(patient, subject.identifier);
  if (!document.golden_patient.empty())
    patients.link(patient, patient_of_fhir_url(document.golden_patient, place, patients), true);
  if (patient != not_a_patient && !url.starts_with('#')) patients.refer(identified, patient);
  return patient;
}

}  // namespace hippocrypt::notes
