#include "notes/reading/health/fhir_resource.hpp"

#include "notes/reading/health/attachment.hpp"

namespace hippocrypt::notes {
namespace {

/// Calls `read` for the member `name` of an object, or of each object in a list.
template <class Read>
void read_fhir_child(JsonCursor& json, std::string_view name, const Read& read) {
  json.elements([&] {
    json.members([&](std::string_view key) {
      if (key == name) read();
    });
  });
}

/// Appends an element to a list, and fails where a resource has absurdly many.
template <class Element>
void append_fhir_element(JsonCursor& json, std::vector<Element>& list, Element element) {
  constexpr std::size_t most = 10'000;
  if (list.size() < most) return list.push_back(std::move(element));
  json.fail({Errc::limit_exceeded, "a list in the resource has more than 10000 elements"});
}

PatientIdentifier read_fhir_identifier(JsonCursor& json) {
  PatientIdentifier identifier;
  std::string system, type, code;
  json.members([&](std::string_view key) {
    if (key == "system") {
      json.read(system);
    } else if (key == "value") {
      json.read(identifier.value);
    } else if (key == "type") {
      read_fhir_child(json, "coding", [&] {
        read_fhir_child(json, "code", [&] {
          json.read(code);
          if (kind_of_identifier(code, "") != IdentifierKind::other) type = code;
        });
      });
    }
  });
  identifier.authority = authority_of_system(system);
  identifier.kind = kind_of_identifier(type, identifier.authority);
  return identifier;
}

FhirReference read_fhir_reference(JsonCursor& json) {
  FhirReference reference;
  if (json.peek() == '"') {
    json.read(reference.url);
    return reference;
  }
  json.members([&](std::string_view key) {
    if (key == "reference") json.read(reference.url);
    if (key == "type") json.read(reference.type);
    if (key == "identifier") reference.identifier = read_fhir_identifier(json);
  });
  return reference;
}

void read_fhir_attachment_member(JsonCursor& json, std::string_view key,
                                 FhirAttachment& attachment) {
  if (key == "contentType") {
    json.read(attachment.media_type);
  } else if (key == "url") {
    json.read(attachment.url);
  } else if (key == "data") {
    const bool is_needed = may_hold_text(attachment.media_type);
    const bool is_whole = json.read(attachment.data, is_needed ? max_attachment_bytes : 0);
    attachment.has_data = !is_whole || !attachment.data.empty();
    attachment.is_too_large = is_needed && !is_whole;
  }
}

void read_fhir_attachment(JsonCursor& json, FhirResource& resource) {
  FhirAttachment attachment;
  json.members([&](std::string_view key) { read_fhir_attachment_member(json, key, attachment); });
  append_fhir_element(json, resource.attachments, std::move(attachment));
}

void read_fhir_relation(JsonCursor& json, FhirResource& resource) {
  std::string code;
  FhirReference target;
  json.members([&](std::string_view key) {
    if (key == "code") json.read(code);
    if (key == "target") target = read_fhir_reference(json);
  });
  if (code == "replaces") append_fhir_element(json, resource.related, std::move(target));
}

void read_fhir_meta(JsonCursor& json, FhirResource& resource) {
  json.members([&](std::string_view key) {
    if (key == "versionId") json.read(resource.version);
    if (key == "lastUpdated") json.read(resource.last_updated);
  });
}

void read_fhir_contained(JsonCursor& json, FhirResource& resource) {
  FhirResource inner;
  json.members([&](std::string_view key) { read_fhir_member(json, key, inner); });
  if (inner.type != "Patient" && inner.type != "Binary") return;
  append_fhir_element(json, resource.contained, std::move(inner));
}

/// Takes a member that is an object or a list, if notes need it.
void read_fhir_structure(JsonCursor& json, std::string_view key, FhirResource& resource) {
  if (key == "subject") {
    resource.subject = read_fhir_reference(json);
  } else if (key == "meta") {
    read_fhir_meta(json, resource);
  } else if (key == "content" && json.peek() == '"') {  // of a Binary before R4
    read_fhir_attachment_member(json, "data", resource.binary);
  } else if (key == "content") {
    read_fhir_child(json, "attachment", [&] { read_fhir_attachment(json, resource); });
  } else if (key == "presentedForm") {
    json.elements([&] { read_fhir_attachment(json, resource); });
  } else if (key == "relatesTo") {
    json.elements([&] { read_fhir_relation(json, resource); });
  } else if (key == "contained") {
    json.elements([&] { read_fhir_contained(json, resource); });
  } else if (key == "identifier" && !resource.is_document()) {
    json.elements(
        [&] { append_fhir_element(json, resource.identifiers, read_fhir_identifier(json)); });
  } else if (key == "link") {
    read_fhir_child(json, "other", [&] {
      append_fhir_element(json, resource.related, read_fhir_reference(json));
    });
  }
}

}  // namespace

std::string authority_of_system(std::string_view system) {
  constexpr std::string_view oid = "urn:oid:";
  return std::string{system.substr(system.starts_with(oid) ? oid.size() : 0)};
}

void read_fhir_member(JsonCursor& json, std::string_view key, FhirResource& resource) {
  const bool is_needed = resource.type.empty() || resource.is_document() ||
                         resource.type == "Patient" || resource.type == "Binary";
  if (key == "id") {
    json.read(resource.id);
  } else if (key == "resourceType") {
    json.read(resource.type);
  } else if (is_needed && (key == "status" || key == "docStatus")) {
    json.read(key == "status" ? resource.status : resource.document_status);
  } else if (is_needed && key == "conclusion") {
    if (json.read(resource.conclusion, max_attachment_bytes)) return;
    json.fail({Errc::limit_exceeded, "the conclusion of the report is longer than 128 MiB"});
  } else if (is_needed && (key == "contentType" || key == "data")) {
    read_fhir_attachment_member(json, key, resource.binary);
  } else if (is_needed) {
    read_fhir_structure(json, key, resource);
  }
}

}  // namespace hippocrypt::notes
